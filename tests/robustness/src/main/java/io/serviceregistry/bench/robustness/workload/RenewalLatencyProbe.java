package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.bench.load.GrpcErrorDetailsReader;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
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

/** Renews one lease twenty times per second, round-robin over the nodes, and measures the renewal latency. */
public final class RenewalLatencyProbe implements AutoCloseable {
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final int PER_SECOND = 20;

    private LatencyHistogram renewals = new LatencyHistogram("renewals"); // all statistics are guarded by this
    private final LoadDriver driver;
    private final SortedMap<String, Integer> otherOutcomes = new TreeMap<>();

    /** Registers the lease and starts renewing it. */
    public RenewalLatencyProbe(List<SingleNodeClient> nodes, RegistryClient client) {

        GrantedLease lease =
                client.register(InstanceSpec.of(InstanceKey.of("probe", "p")).withLease(LeasePolicy.ofTtl(TTL)));
        var request = RenewRequest.newBuilder().addLeaseIds(lease.leaseId()).build();
        List<SimulatedLoadClient> callers =
                SimulatedLoadClient.copies(PER_SECOND * (int) DEADLINE.toSeconds(), call -> {
                    long startNanos = System.nanoTime();
                    return nodes.get((int) (call.number() % nodes.size()))
                            .call(RegistrationServiceGrpc.getRenewMethod(), request, DEADLINE)
                            .handle((response, failure) -> failure == null
                                    ? response.getRenewals(0).getStatus().toString()
                                    : GrpcErrorDetailsReader.reason(failure))
                            .thenAccept(outcome -> onCompleted(System.nanoTime() - startNanos, outcome));
                });
        driver = LoadDriver.startUntilClosed(callers, PER_SECOND);
    }

    private synchronized void onCompleted(long nanos, String outcome) {
        if (outcome.equals(RenewalStatus.RENEWAL_STATUS_RENEWED.toString())) {
            renewals.record(nanos);
        } else {
            otherOutcomes.merge(outcome, 1, Integer::sum);
        }
    }

    public synchronized void resetStatistics() {
        renewals = new LatencyHistogram("renewals");
        otherOutcomes.clear();
    }

    /** Returns the latency of the successful renewals, and the number of the others by status or error reason. */
    public synchronized String summary() {
        return renewals + "; others: " + otherOutcomes;
    }

    @Override
    public void close() {
        driver.stop();
    }
}
