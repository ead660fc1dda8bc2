package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.bench.cluster.ClusterCertificates;
import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings.Mode;
import io.serviceregistry.testkit.Polling;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A scenario that injects faults into a cluster under the recorded workload, and checks the history afterwards. */
public abstract class FaultScenario extends RobustnessScenario {
    private final FaultSchedule.Factory factory;

    @SuppressWarnings("NullAway.Init") // created after the schedule has set up the network, clocks and disks
    protected ClusterUnderLoad cluster;

    protected FaultScenario(FaultTestSettings plan, FaultSchedule.Factory factory) {
        super(plan);
        this.factory = factory;
    }

    /**
     * Injects the faults into the healthy cluster, calls {@link #checkFinalState}, and adds the scenario's statistics.
     */
    protected abstract void injectFaults(FaultSchedule schedule);

    @Override
    protected final void execute() {
        FaultSchedule schedule = factory.create(environment);
        environment.skipped().forEach(what -> progress("SKIPPED: " + what));
        environment.skipped().forEach(report::skip);
        cluster = new ClusterUnderLoad(plan, environment, this::progress);
        start(cluster);
        injectFaults(schedule);
        report.count("terms with a leader", cluster.poller().termsWithLeader());
        cluster.cluster().certificates().map(ClusterCertificates::renewals).ifPresent(renewals -> {
            int rotations = renewals / ClusterCertificates.ROTATION_STEPS;
            report.count("certificate renewals, root CA rotations", renewals + ", " + rotations);
        });
        cluster.workload().addCounts(report);
        report.count("digests compared", cluster.digests().compared());
        load().stopAndCheck(cluster.cluster(), cluster.nodes(), report);
        if (!report.isClean()) {
            environment.saveDisks();
        }
    }

    protected final RecordedWorkload load() {
        return cluster.workload().recorded();
    }

    /** Waits until the cluster is healthy. Otherwise reports a violation and returns false. */
    protected final boolean awaitRecovery(String when) {
        Optional<String> problem = cluster.awaitHealth();
        problem.ifPresent(text -> report.violated("Availability", "the cluster did not recover " + when + ": " + text));
        return problem.isEmpty();
    }

    /** Reports the violations in the history so far, if the plan stops at the first. */
    protected final void checkAfterFault() {
        if (plan.has(Mode.STOP_AT_FIRST)) {
            report.addAll(cluster.violations());
            report.addAll(load().realTimeViolations());
        }
    }

    /**
     * Reports the violations that the workload and the monitoring have found. Unless the run has failed already, first
     * verifies that the cluster recovers, it passes the {@link RedundancyCheck}, every node has all acknowledged writes, no renewed lease
     * has expired, the abandoned ones have, and the state digests match.
     */
    protected final void checkFinalState() {
        progress("running the final checks");
        cluster.checkAbandonedLeasesAfter(this::verifyNodes, report);
        List<GuaranteeViolation> found = cluster.violations();
        found.removeAll(Set.copyOf(report.violations()));
        report.addAll(found);
    }

    private void verifyNodes() {
        if (!report.isClean()) {
            return;
        }
        // Even a short run must complete one root CA rotation, so that connections are made without the old root.
        cluster.cluster()
                .certificates()
                .ifPresent(files -> Polling.await(
                        "a root CA rotation", () -> files.renewals() > ClusterCertificates.ROTATION_STEPS + 1));
        if (!awaitRecovery("after the last fault")) {
            return;
        }
        if (!load().awaitProgress()) {
            report.violated("Availability", "a node does not serve although the cluster is healthy");
        }
        progress("pausing each node in turn");
        report.addAll(RedundancyCheck.run(cluster.cluster(), cluster.calls(), cluster::markFaulty).stream()
                .toList());
        if (!report.isClean() || !awaitRecovery("after each node was paused")) {
            return;
        }
        if (!plan.has(Mode.LIGHT_LOAD)) {
            // A lease whose renewal was lost in the last fault expires within one TTL.
            Polling.sleep(FaultTestWorkload.LONGEST_TTL.plusSeconds(1));
        }
        load().awaitRequiredOperations();
        load().finish();
        // After this wait, every node has applied all acknowledged writes, so its local state must contain them.
        if (!awaitRecovery("at the end")) {
            return;
        }
        load().readEverything();
        cluster.allNodes().forEach(node -> report.addAll(cluster.workload().verifyLeases(cluster.calls(node))));
        cluster.checkMatchingDigests(report);
    }
}
