package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.CheckCommand;
import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.bench.load.BackgroundThreads;
import io.serviceregistry.bench.storage.LogArchive;
import io.serviceregistry.bench.storage.Repairs;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Injects storage faults into a cluster under load one at a time, and waits after each until the cluster has recovered on its own.
 *
 * <p>Nodes take snapshots and purge their logs every few seconds. That keeps restarts fast in a long run, and exposes both to the faults. A
 * {@link LogArchive} keeps the purged entries for the checkers. The workload is light, so that nodes that have just started can serve it.
 * It has no lease-renewing clients, which need several fault-free seconds before and after the faults.
 */
final class StorageRun {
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

    private final FaultPlan plan;
    private final LoadedCluster cluster;
    private final Consumer<String> progress;
    private final Repairs repairs;
    private int done;
    private int fenced;

    private StorageRun(FaultPlan plan, LoadedCluster cluster, Consumer<String> progress) {
        this.plan = plan;
        this.cluster = cluster;
        this.progress = progress;
        this.repairs = new Repairs(
                cluster.nodes().stream().map(cluster.cluster()::logFile).toList());
    }

    static Report run(
            FaultPlan plan,
            Scenario.Recipe recipe,
            Consumer<String> progress,
            BiFunction<Scenario, LoadedCluster, Faults> faults) {
        FaultPlan adjusted = plan.withLightLoad().withSettings(plan.settings() + SETTINGS);
        return Stage.with(
                adjusted,
                recipe,
                progress,
                (scenario, cluster) -> new StorageRun(adjusted, cluster, progress)
                        .runArchived(scenario.faults(), faults.apply(scenario, cluster)));
    }

    private Report runArchived(int count, Faults faults) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(BackgroundThreads.named("archive"));
        try (LogArchive archive =
                new LogArchive(cluster.load().recorded().directory().resolve(CheckCommand.ARCHIVE))) {
            // If a copy fails, the archive ends there, and the checkers report the gap.
            var unused = timer.scheduleWithFixedDelay(
                    () -> copyLogs(archive), 0, ARCHIVE_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            Report report = run(count, faults);
            copyLogs(archive);
            return report;
        } finally {
            timer.shutdown();
        }
    }

    private void copyLogs(LogArchive archive) {
        for (String node : cluster.nodes()) {
            cluster.watch()
                    .status(node)
                    .filter(status -> status.getReady())
                    .ifPresent(status -> archive.copyFrom(
                            cluster.data(node), status.getHeader().getLogIndex()));
        }
    }

    private Report run(int count, Faults faults) {
        List<Violation> violations = new ArrayList<>();
        while (done < count && violations.isEmpty()) {
            faults.inject(++done);
            violations.addAll(awaitHealing());
        }
        progress.accept("running the final checks");
        violations.addAll(violations.isEmpty() ? FinalExamination.of(cluster) : cluster.violations());
        Map<String, String> counts = new LinkedHashMap<>();
        counts.put("faults", Integer.toString(done));
        counts.putAll(faults.counts());
        counts.put("faults that needed the voting fence", Integer.toString(fenced));
        repairs.totals().forEach((kind, times) -> counts.put("repairs: " + kind, Integer.toString(times)));
        return new Report(violations, List.of(), Report.withLoad(counts, cluster));
    }

    private List<Violation> awaitHealing() {
        long startNanos = System.nanoTime();
        List<Violation> violations = new ArrayList<>();
        cluster.awaitHealth()
                .ifPresent(ailment -> violations.add(new Violation(
                        "Availability", "the cluster did not recover after fault " + done + ": " + ailment)));
        Map<Repairs.Kind, Integer> repaired = repairs.readNew();
        fenced += repaired.containsKey(Repairs.Kind.LOG_FROM_LEADER) ? 1 : 0;
        if (violations.isEmpty()) {
            progress.accept("  healthy after %.1f s; repairs: %s"
                    .formatted((System.nanoTime() - startNanos) / 1e9, repaired.isEmpty() ? "none" : repaired));
        }
        violations.addAll(plan.stopAtFirst() ? cluster.violationsInHistory() : List.of());
        return violations;
    }
}
