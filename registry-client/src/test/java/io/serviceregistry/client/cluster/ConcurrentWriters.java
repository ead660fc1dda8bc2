package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.IndeterminateException;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.UnavailableException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Registers distinct instances of a service from several threads until closed, and records the acknowledged ones. */
final class ConcurrentWriters implements AutoCloseable {
    private static final int THREADS = 4;

    private final Map<InstanceKey, Long> acknowledged = new ConcurrentHashMap<>();
    private final List<CompletableFuture<Void>> writers;
    private volatile boolean closed;

    ConcurrentWriters(RegistryClient client, String service) {
        writers = IntStream.range(0, THREADS)
                .mapToObj(writer -> CompletableFuture.runAsync(
                        () -> write(client, service, writer), task -> new Thread(task, "writer-" + writer).start()))
                .toList();
    }

    /** Returns the lease id of each acknowledged registration. */
    Map<InstanceKey, Long> acknowledged() {
        return Map.copyOf(acknowledged);
    }

    /** Waits for more acknowledgements than there can be writes in flight, so some of the writes start after this call. */
    void awaitProgress() {
        int target = acknowledged.size() + 5 * THREADS;
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(acknowledged.size()).isGreaterThanOrEqualTo(target));
    }

    private void write(RegistryClient client, String service, int writer) {
        for (int i = 0; !closed; i++) {
            InstanceKey key = new InstanceKey(InstanceKey.DEFAULT_NAMESPACE, service, "w" + writer + '-' + i);
            try {
                InstanceSpec spec = InstanceSpec.of(key).withLease(LeasePolicy.withoutTtl());
                acknowledged.put(key, client.register(spec).leaseId());
            } catch (UnavailableException | IndeterminateException e) {
                // Not acknowledged, so the registry may or may not have the instance.
            }
        }
    }

    /** Waits for the writes in flight. Throws if a writer failed unexpectedly. */
    @Override
    public void close() {
        closed = true;
        writers.forEach(CompletableFuture::join);
    }
}
