package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.cluster.TwoDatacenters;
import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.bench.robustness.workload.FailoverCaller;
import io.serviceregistry.bench.robustness.workload.MirrorWorkload;
import io.serviceregistry.bench.robustness.workload.ServiceBackend;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.ClearOverrideRequest;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.ServiceKey;
import io.serviceregistry.proto.v1.SetOverrideRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/**
 * Checks that a caller under load moves to the other datacenter when its local instances are drained or killed, and back when they return.
 * Only the kill may fail calls, until the leases of the dead instances expire. Single-use.
 */
final class DatacenterFailoverCheck implements AutoCloseable {
    private static final String SERVICE = MirrorWorkload.EXPORTED_PREFIX + "orders";
    private static final String GUARANTEE = "FailoverInOrder";
    private static final int CALLS_PER_STEP = 100;
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private final SingleNodeClient east;
    private final SingleNodeClient west;
    private final RobustnessReport report;
    private final FailoverCaller caller;
    private final List<ServiceBackend> backends = new ArrayList<>();
    private long reportedFailures;

    /** Creates a check that uses one node of each cluster, with the permissions of an operator. */
    DatacenterFailoverCheck(
            SingleNodeClient east, SingleNodeClient west, RandomGenerator random, RobustnessReport report) {
        this.east = east;
        this.west = west;
        this.report = report;
        this.caller = new FailoverCaller(east, SERVICE, random);
    }

    /** @param awaitMirrors waits until the mirrors have all writes that west has acknowledged */
    void run(Runnable awaitMirrors) {
        startBackends(west, TwoDatacenters.WEST);
        List<ServiceBackend> local = startBackends(east, TwoDatacenters.EAST);
        awaitMirrors.run();
        caller.start();
        expectCallsTo(TwoDatacenters.EAST, "at the start", false);

        ServiceKey service = ServiceKey.newBuilder().setService(SERVICE).build();
        SetOverrideRequest drain = SetOverrideRequest.newBuilder()
                .setService(service)
                .setStatus(EffectiveStatus.EFFECTIVE_STATUS_DRAINING)
                .setReason("failover test")
                .build();
        east.call(AdminServiceGrpc.getSetOverrideMethod(), drain, DEADLINE).join();
        expectCallsTo(TwoDatacenters.WEST, "after the drain", false);
        local.forEach(ServiceBackend::close);
        expectCallsTo(TwoDatacenters.WEST, "after the drained instances stopped", false);
        local = startBackends(east, TwoDatacenters.EAST);
        ClearOverrideRequest clear =
                ClearOverrideRequest.newBuilder().setService(service).build();
        east.call(AdminServiceGrpc.getClearOverrideMethod(), clear, DEADLINE).join();
        expectCallsTo(TwoDatacenters.EAST, "after the end of the drain", false);

        local.forEach(ServiceBackend::close);
        expectCallsTo(TwoDatacenters.WEST, "after the kill", true);
        startBackends(east, TwoDatacenters.EAST);
        expectCallsTo(TwoDatacenters.EAST, "after the restart", false);

        report.count("  calls in total", caller.calls());
        if (caller.emptyLists() > 0) {
            report.violated(GUARANTEE, "the watch left the caller without instances " + caller.emptyLists() + " times");
        }
    }

    @Override
    public void close() {
        caller.close();
        backends.forEach(ServiceBackend::close);
    }

    private void expectCallsTo(String datacenter, String when, boolean mayFail) {
        long startNanos = System.nanoTime();
        if (!caller.awaitCallsTo(datacenter, CALLS_PER_STEP)) {
            throw new IllegalStateException(GUARANTEE + ": the caller does not call " + datacenter + ' ' + when);
        }
        long failed = caller.failures() - reportedFailures;
        reportedFailures += failed;
        report.count(
                "caller " + when,
                String.format(
                        Locale.ROOT,
                        "%d calls to %s within %.1f s, %d failed",
                        CALLS_PER_STEP,
                        datacenter,
                        (System.nanoTime() - startNanos) / 1e9,
                        failed));
        if (failed > 0 && !mayFail) {
            report.violated(GUARANTEE, failed + " calls failed " + when);
        }
    }

    private List<ServiceBackend> startBackends(SingleNodeClient node, String datacenter) {
        List<ServiceBackend> started = new ArrayList<>();
        for (int i = 1; i <= 2; i++) {
            InstanceKey key = InstanceKey.newBuilder()
                    .setService(SERVICE)
                    .setInstanceId(datacenter + '-' + i)
                    .build();
            ServiceBackend backend = ServiceBackend.start(node, datacenter, key);
            backends.add(backend);
            started.add(backend);
        }
        return started;
    }
}
