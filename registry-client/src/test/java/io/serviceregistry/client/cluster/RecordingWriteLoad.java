package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.GrantedLease;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Generates writes that fill the registry and its log, and records the acknowledged ones to verify that none is lost. Also renews a few
 * leases, none of which may expire. Not thread-safe.
 */
final class RecordingWriteLoad implements AutoCloseable {
    private static final String PAGE = "x".repeat(8_000);
    private static final String LINE = "x".repeat(100);
    private static final int SERVICES = 5;
    private static final Duration TTL = Duration.ofSeconds(30);

    private final RegistryClient client;
    /** Lease id by service and instance id. An instance is absent if its last registration was not acknowledged. */
    private final Map<String, Map<String, Long>> acknowledged = new TreeMap<>();

    private List<Registration> renewed = List.of();
    private final Map<String, Long> renewedLeases = new TreeMap<>();
    private Thread writer = new Thread(() -> {});
    private volatile boolean writing;

    RecordingWriteLoad(RegistryClient client) {
        this.client = client;
    }

    /** Registers the instances whose leases are renewed throughout the test. */
    void start() {
        renewed = IntStream.range(0, 10)
                .mapToObj(i -> client.keepRegistered(InstanceSpec.of(InstanceKey.of("kept", "k" + i))
                        .withLease(LeasePolicy.ofTtl(TTL).withRemoveAfter(Duration.ofMinutes(5)))))
                .toList();
        renewed.forEach(registration -> renewedLeases.put(
                registration.spec().key().instanceId(),
                registration.awaitRegistered(WAIT_TIMEOUT).leaseId()));
    }

    /** Registers the given number of large instances, so that writing and sending a snapshot takes noticeable time. */
    void fill(int instances) {
        for (int i = 0; i < SERVICES; i++) {
            register("state-%02d".formatted(i), instances / SERVICES, PAGE);
        }
    }

    /**
     * Re-registers a few hundred instances. Writes more than one log segment, then more entries than the log retains, then enough to
     * trigger a snapshot that covers them.
     */
    void burst() {
        register("burst", 300, PAGE);
        for (int i = 0; i < 110; i++) {
            register("trickle", 1, LINE);
        }
        register("burst", 150, PAGE);
    }

    /** Writes in the background until {@link #pause}. */
    void startWriting() {
        writing = true;
        writer = new Thread(
                () -> {
                    while (writing) {
                        register("burst", 50, PAGE);
                    }
                },
                "load");
        writer.start();
    }

    /** Stops the background writer and waits for it. */
    void pause() {
        writing = false;
        try {
            writer.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private void register(String service, int instances, String text) {
        List<CompletableFuture<Optional<GrantedLease>>> futures = new ArrayList<>();
        for (int i = 0; i < instances; i++) {
            futures.add(client.async()
                    .register(InstanceSpec.of(InstanceKey.of(service, id(i)))
                            .withMetadata("text", text)
                            .withLease(LeasePolicy.withoutTtl()))
                    .handle(RecordingWriteLoad::leaseIfAcknowledged));
        }
        Map<String, Long> leases = acknowledged.computeIfAbsent(service, name -> new TreeMap<>());
        for (int i = 0; i < instances; i++) {
            String id = id(i);
            futures.get(i).join().ifPresentOrElse(lease -> leases.put(id, lease.leaseId()), () -> leases.remove(id));
        }
    }

    /** Returns the granted lease, or empty if the call failed and may or may not have been applied. */
    private static Optional<GrantedLease> leaseIfAcknowledged(
            @Nullable GrantedLease lease, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause != null && !(cause instanceof RegistryException)) {
            throw new CompletionException(cause);
        }
        return Optional.ofNullable(lease);
    }

    private static String id(int number) {
        return "i%05d".formatted(number);
    }

    /** Asserts that no acknowledged write is lost ({@code AckedMeansDurable}) and no renewed lease has expired ({@code NoEarlyExpiry}). */
    void assertNothingLost() {
        acknowledged.forEach((service, leases) -> {
            Map<String, Long> found = new TreeMap<>();
            instances(service).forEach(instance -> found.put(instance.key().instanceId(), instance.leaseId()));
            assertThat(found).as(service).containsAllEntriesOf(leases);
        });
        assertThat(instances("kept")).hasSize(renewed.size()).allSatisfy(instance -> {
            assertThat(instance.leaseId())
                    .isEqualTo(renewedLeases.get(instance.key().instanceId()));
            assertThat(instance.lapses()).as("lapses of " + instance.key()).isZero();
        });
    }

    private List<Instance> instances(String service) {
        return client.discover(ServiceQuery.of(service).withFilter(InstanceFilter.ALL))
                .instances();
    }

    @Override
    public void close() {
        pause();
        renewed.forEach(Registration::close);
    }
}
