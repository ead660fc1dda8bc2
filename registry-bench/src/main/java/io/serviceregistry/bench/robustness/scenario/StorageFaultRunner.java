package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.cluster.Violation;
import io.serviceregistry.bench.load.BackgroundThreads;
import io.serviceregistry.bench.robustness.checker.CheckHistoryCommand;
import io.serviceregistry.bench.robustness.harness.ClusterUnderLoad;
import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.harness.FinalStateCheck;
import io.serviceregistry.bench.robustness.harness.RobustnessPlan;
import io.serviceregistry.bench.robustness.harness.RobustnessReport;
import io.serviceregistry.bench.robustness.harness.ScenarioHarness;
import io.serviceregistry.bench.robustness.storage.CommittedLogArchive;
import io.serviceregistry.bench.robustness.storage.RepairCounter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Injects storage faults into a cluster under load one at a time, and waits after each until the cluster has recovered on its own.
 *
 * <p>Nodes take snapshots and purge their logs every few seconds. That keeps restarts fast in a long run, and exposes both to the faults. A
 * {@link CommittedLogArchive} keeps the purged entries for the checkers. The workload is light, so that nodes that have just started can serve it.
 * It has no lease-renewing clients, which need several fault-free seconds before and after the faults.
 */
final class StorageFaultRunner {
    private static final String SETTINGS = """
        raft:
          snapshot-entries: 300
          preserved-log-entries: 500
          log-segment-size: 2MB
        """;

    /** The interval between copies to the log archive. It is far shorter than the time until the nodes purge a new entry. */
    private static final long ARCHIVE_INTERVAL_MILLIS = 250;

    /** The storage faults of one scenario. */
    interface Faults {
        /** Injects a fault into a healthy cluster, then restarts and reconnects all nodes. Faults are numbered from 1. */
        void inject(int number);

        /** Returns the scenario's own lines of the report. */
        Map<String, String> counts();
    }

    private final RobustnessPlan plan;
    private final ClusterUnderLoad cluster;
    private final Consumer<String> progress;
    private final RepairCounter repairs;
    private int done;
    private int fenced;

    private StorageFaultRunner(RobustnessPlan plan, ClusterUnderLoad cluster, Consumer<String> progress) {
        this.plan = plan;
        this.cluster = cluster;
        this.progress = progress;
        this.repairs = new RepairCounter(
                cluster.nodes().stream().map(cluster.cluster()::logFile).toList());
    }

    static RobustnessReport run(
            RobustnessPlan plan,
            FaultSchedule.Factory factory,
            Consumer<String> progress,
            BiFunction<FaultSchedule, ClusterUnderLoad, Faults> faults) {
        RobustnessPlan adjusted = plan.withLightLoad().withSettings(plan.settings() + SETTINGS);
        return ScenarioHarness.runUnderLoad(
                adjusted,
                factory,
                progress,
                (scenario, cluster) -> new StorageFaultRunner(adjusted, cluster, progress)
                        .runArchived(scenario.faults(), faults.apply(scenario, cluster)));
    }

    private RobustnessReport runArchived(int count, Faults faults) {
        ScheduledExecutorService timer = BackgroundThreads.timer("archive");
        try (CommittedLogArchive archive = new CommittedLogArchive(
                cluster.workload().recorded().directory().resolve(CheckHistoryCommand.ARCHIVE_FILE))) {
            // If a copy fails, the archive ends there, and the checkers report the gap.
            var unused = timer.scheduleWithFixedDelay(
                    () -> copyLogs(archive), 0, ARCHIVE_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            RobustnessReport report = run(count, faults);
            copyLogs(archive);
            return report;
        } finally {
            timer.shutdown();
        }
    }

    private void copyLogs(CommittedLogArchive archive) {
        for (String node : cluster.nodes()) {
            cluster.poller()
                    .status(node)
                    .filter(status -> status.getReady())
                    .ifPresent(status -> archive.copyFrom(
                            cluster.dataDirectory(node), status.getHeader().getLogIndex()));
        }
    }

    private RobustnessReport run(int count, Faults faults) {
        List<Violation> violations = new ArrayList<>();
        while (done < count && violations.isEmpty()) {
            faults.inject(++done);
            violations.addAll(awaitRecovery());
        }
        progress.accept("running the final checks");
        violations.addAll(violations.isEmpty() ? FinalStateCheck.of(cluster) : cluster.violations());
        Map<String, String> counts = new LinkedHashMap<>();
        counts.put("faults", Integer.toString(done));
        counts.putAll(faults.counts());
        counts.put("faults that needed the voting fence", Integer.toString(fenced));
        repairs.totals().forEach((kind, times) -> counts.put("repairs: " + kind, Integer.toString(times)));
        return new RobustnessReport(violations, List.of(), RobustnessReport.withWorkloadCounts(counts, cluster));
    }

    private List<Violation> awaitRecovery() {
        long startNanos = System.nanoTime();
        List<Violation> violations = new ArrayList<>();
        cluster.awaitHealth()
                .ifPresent(problem -> violations.add(new Violation(
                        "Availability", "the cluster did not recover after fault " + done + ": " + problem)));
        Map<RepairCounter.Kind, Integer> repaired = repairs.readNew();
        fenced += repaired.containsKey(RepairCounter.Kind.LOG_FROM_LEADER) ? 1 : 0;
        if (violations.isEmpty()) {
            progress.accept("  healthy after %.1f s; repairs: %s"
                    .formatted((System.nanoTime() - startNanos) / 1e9, repaired.isEmpty() ? "none" : repaired));
        }
        violations.addAll(plan.stopAtFirst() ? cluster.violationsInHistory() : List.of());
        return violations;
    }
}
