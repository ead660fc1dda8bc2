package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.bench.load.FailureReasons;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.client.GrantedLease;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewalStatus;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Renews one lease twenty times per second, round-robin over the nodes, and measures the renewal latency. */
public final class RenewalLatencyProbe implements AutoCloseable {
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final long INTERVAL_MILLIS = 50;

    private final List<SingleNodeClient> nodes;
    private final RenewRequest request;
    private LatencyHistogram renewals = new LatencyHistogram("renewals"); // all statistics are guarded by this
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private int nextNode;
    private final SortedMap<String, Integer> otherOutcomes = new TreeMap<>();

    /** Registers the lease and starts renewing it. */
    public RenewalLatencyProbe(List<SingleNodeClient> nodes, RegistryClient client) {
        this.nodes = nodes;
        GrantedLease lease =
                client.register(InstanceSpec.of(InstanceKey.of("probe", "p")).withLease(LeasePolicy.ofTtl(TTL)));
        this.request = RenewRequest.newBuilder().addLeaseIds(lease.leaseId()).build();
        var unused = timer.scheduleAtFixedRate(this::renew, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void renew() {
        SingleNodeClient node = nodes.get(nextNode++ % nodes.size());
        long startNanos = System.nanoTime();
        var unused = node.call(RegistrationServiceGrpc.getRenewMethod(), request, DEADLINE)
                .whenComplete((response, failure) -> onCompleted(
                        System.nanoTime() - startNanos,
                        failure == null
                                ? response.getRenewals(0).getStatus().toString()
                                : FailureReasons.reason(failure)));
    }

    private synchronized void onCompleted(long nanos, String outcome) {
        if (outcome.equals(RenewalStatus.RENEWAL_STATUS_RENEWED.toString())) {
            renewals.record(nanos);
        } else {
            otherOutcomes.merge(outcome, 1, Integer::sum);
        }
    }

    /** Discards the statistics collected so far. */
    public synchronized void resetStatistics() {
        renewals = new LatencyHistogram("renewals");
        otherOutcomes.clear();
    }

    /** Returns the latency of the successful renewals. */
    public synchronized LatencyHistogram latency() {
        return renewals;
    }

    /** Returns the number of renewals with any status other than RENEWED, by status or error reason. */
    public synchronized SortedMap<String, Integer> otherOutcomes() {
        return new TreeMap<>(otherOutcomes);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
