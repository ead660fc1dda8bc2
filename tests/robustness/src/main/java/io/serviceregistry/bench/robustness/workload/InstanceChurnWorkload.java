package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Generates events for watches: registers, updates, abandons and deregisters instances of 50 services as fast as the cluster allows. Failed
 * writes are ignored.
 */
public final class InstanceChurnWorkload implements AutoCloseable {
    private static final int SERVICES = 50;
    private static final int INSTANCES = 10;
    private static final int IN_FLIGHT = 16;
    private static final LeasePolicy SHORT_LEASE =
            LeasePolicy.ofTtl(Duration.ofSeconds(1)).withRemoveAfter(Duration.ofSeconds(1));
    private static final List<ReportedStatus> STATUSES =
            List.of(ReportedStatus.UP, ReportedStatus.UP, ReportedStatus.DOWN, ReportedStatus.DRAINING);

    private final RegistryClient client;
    private final SplittableRandom random;
    private final AtomicLong writes = new AtomicLong();
    private final LoadDriver driver;
    private volatile boolean abandonsLeases = true;

    /** Starts the workload. */
    public InstanceChurnWorkload(List<String> addresses, long seed) {
        this.client = RegistryClient.builder()
                .name("watched-load")
                .addresses(addresses)
                .build();
        this.random = new SplittableRandom(seed);
        List<SimulatedLoadClient> writers = SimulatedLoadClient.copies(
                IN_FLIGHT, call -> write().handle((done, failure) -> writes.incrementAndGet()));
        this.driver = LoadDriver.startUntilClosed(writers, LoadDriver.CLOSED_LOOP);
    }

    public static List<String> services() {
        return IntStream.range(0, SERVICES).mapToObj("s-%02d"::formatted).toList();
    }

    /** Stops registering instances with short leases. The existing ones expire and are removed within a few seconds. */
    public void stopAbandoningLeases() {
        abandonsLeases = false;
    }

    public void stop() {
        driver.stop();
    }

    public long writes() {
        return writes.get();
    }

    private CompletableFuture<?> write() {
        InstanceKey key;
        int choice;
        int number;
        synchronized (random) {
            key = InstanceKey.of(services().get(random.nextInt(SERVICES)), "i-" + random.nextInt(INSTANCES));
            choice = random.nextInt(100);
            number = random.nextInt(1_000);
        }
        Map<String, String> metadata = Map.of("number", Integer.toString(number));
        if (choice < 55) {
            LeasePolicy lease = choice >= 45 && abandonsLeases ? SHORT_LEASE : LeasePolicy.withoutTtl();
            return client.async()
                    .register(InstanceSpec.of(key).withMetadata(metadata).withLease(lease));
        }
        if (choice < 75) {
            return client.async().update(InstanceUpdate.of(key).withStatus(STATUSES.get(number % STATUSES.size())));
        }
        if (choice < 85) {
            return client.async().update(InstanceUpdate.of(key).withMetadata(metadata));
        }
        return client.async().deregister(key, 0);
    }

    @Override
    public void close() {
        stop();
        client.close();
    }
}
