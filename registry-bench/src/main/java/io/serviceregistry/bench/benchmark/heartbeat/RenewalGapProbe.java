package io.serviceregistry.bench.benchmark.heartbeat;

import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.UnaryCalls;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewalStatus;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Renews one lease through each node every 50 ms, and records the longest time between two successes on the same node. Thread-safe. */
final class RenewalGapProbe implements AutoCloseable {
    private static final long INTERVAL_MILLIS = 50;

    private final ScheduledExecutorService timer = DaemonThreadFactories.timer("renewal-probe");
    private final GrpcChannels channels;
    private final RenewRequest request;
    private final long[] renewedAtNanos;
    private long longestNanos;

    RenewalGapProbe(List<String> addresses, long leaseId) {
        channels = new GrpcChannels(addresses, 1);
        request = RenewRequest.newBuilder().addLeaseIds(leaseId).build();
        renewedAtNanos = new long[addresses.size()];
        Arrays.fill(renewedAtNanos, System.nanoTime());
        IntStream.range(0, addresses.size()).forEach(this::renew);
    }

    /** Returns the longest gap since the last call, including the gaps that have not ended yet. */
    synchronized Duration takeLongestGap() {
        IntStream.range(0, renewedAtNanos.length).forEach(this::endGap);
        Duration longest = Duration.ofNanos(longestNanos);
        longestNanos = 0;
        return longest;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        channels.close();
    }

    /** Waits for each response before the next renewal, so that a backlog in the cluster shows as a gap. */
    private void renew(int node) {
        var unused = UnaryCalls.start(channels.forIndex(node), RegistrationServiceGrpc.getRenewMethod(), request)
                .whenComplete((response, failure) -> {
                    if (failure == null
                            && response.getRenewals(0).getStatus() == RenewalStatus.RENEWAL_STATUS_RENEWED) {
                        endGap(node);
                    }
                    var unusedTask = timer.schedule(() -> renew(node), INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
                });
    }

    private synchronized void endGap(int node) {
        long nowNanos = System.nanoTime();
        longestNanos = Math.max(longestNanos, nowNanos - renewedAtNanos[node]);
        renewedAtNanos[node] = nowNanos;
    }
}
