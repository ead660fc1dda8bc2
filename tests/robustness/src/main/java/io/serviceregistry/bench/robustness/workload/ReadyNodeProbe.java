package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Writes and reads through one node, and measures for how long it reports ready without serving. One thread calls {@link #poll}. */
public final class ReadyNodeProbe {
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final String SERVICE = "ready";

    private final SingleNodeClient node;
    private final RegisterRequest write;
    private CompletableFuture<?> pending = CompletableFuture.completedFuture(true);
    private final AtomicLong unservedNanos = new AtomicLong();
    private long polledNanos = System.nanoTime();

    public ReadyNodeProbe(SingleNodeClient node) {
        this.node = node;
        InstanceKey key = InstanceKey.newBuilder()
                .setService(SERVICE)
                .setInstanceId(node.node())
                .build();
        this.write = RegisterRequest.newBuilder()
                .setInstance(InstanceSpec.newBuilder().setKey(key))
                .build();
    }

    public String node() {
        return node.node();
    }

    /**
     * Starts a write followed by a linearizable read, unless one is pending. Returns the time since both succeeded or the node reported that it
     * is not ready. Time without a status, as during a pause, does not count.
     */
    public Duration poll(Optional<StatusResponse> status) {
        if (pending.isDone()) {
            DiscoverRequest read =
                    DiscoverRequest.newBuilder().setService(SERVICE).build();
            pending = node.call(RegistrationServiceGrpc.getRegisterMethod(), write, DEADLINE)
                    .thenCompose(written -> node.call(DiscoveryServiceGrpc.getDiscoverMethod(), read, DEADLINE))
                    .thenRun(() -> unservedNanos.set(0));
        }
        long elapsedNanos = System.nanoTime() - polledNanos;
        polledNanos += elapsedNanos;
        status.ifPresent(known -> unservedNanos.updateAndGet(nanos -> known.getReady() ? nanos + elapsedNanos : 0));
        return Duration.ofNanos(unservedNanos.get());
    }
}
