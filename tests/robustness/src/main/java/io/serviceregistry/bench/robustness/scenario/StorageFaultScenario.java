package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.robustness.checker.CheckHistoryCommand;
import io.serviceregistry.bench.robustness.harness.FaultScenario;
import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings.Mode;
import io.serviceregistry.bench.robustness.storage.CommittedLogArchive;
import io.serviceregistry.bench.robustness.storage.StorageRepairCounter;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Injects storage faults into a cluster under load one at a time, and waits after each until the cluster has recovered on its own.
 *
 * <p>Nodes take snapshots and purge their logs every few seconds. That keeps restarts fast in a long run, and exposes both to the faults. A
 * {@link CommittedLogArchive} keeps the purged entries for the checkers. The workload is light, so that nodes that have just started can serve it.
 * It has no lease-renewing clients, which need several fault-free seconds before and after the faults.
 */
abstract class StorageFaultScenario extends FaultScenario {
    /** The interval between copies to the log archive. It is far shorter than the time until the nodes purge a new entry. */
    private static final long ARCHIVE_INTERVAL_MILLIS = 250;

    StorageFaultScenario(FaultTestSettings plan, FaultSchedule.Factory schedule) {
        this(plan, schedule, 300, 500);
    }

    StorageFaultScenario(
            FaultTestSettings plan, FaultSchedule.Factory schedule, int snapshotEntries, int preservedEntries) {
        super(plan.with(Mode.LIGHT_LOAD).plusSettings("""
                raft:
                  snapshot-entries: %d
                  preserved-log-entries: %d
                  log-segment-size: 2MB
                """.formatted(snapshotEntries, preservedEntries)), schedule);
    }

    /** Injects a fault into a healthy cluster, then restarts and reconnects all nodes. Faults are numbered from 1. */
    abstract void inject(int number, int total);

    /** Returns the number of faults of each kind, if the scenario has several. */
    Map<String, Integer> counts() {
        return Map.of();
    }

    @Override
    protected final void injectFaults(FaultSchedule schedule) {
        ScheduledExecutorService timer = DaemonThreadFactories.timer("archive");
        try (var archive = new CommittedLogArchive(load().directory().resolve(CheckHistoryCommand.ARCHIVE_FILE))) {
            // If a copy fails, the archive ends there, and the checkers report the gap.
            var unused = timer.scheduleWithFixedDelay(
                    () -> copyLogs(archive), 0, ARCHIVE_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            injectOneByOne(schedule.faults());
            copyLogs(archive);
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

    private void injectOneByOne(int total) {
        StorageRepairCounter repairs = new StorageRepairCounter(
                cluster.nodes().stream().map(cluster.cluster()::logFile).toList());
        int done = 0;
        int fenced = 0;
        while (done < total && report.isClean()) {
            inject(++done, total);
            long startNanos = System.nanoTime();
            boolean recovered = awaitRecovery("after fault " + done);
            Map<StorageRepairCounter.Kind, Integer> repaired = repairs.readNew();
            fenced += repaired.containsKey(StorageRepairCounter.Kind.LOG_FROM_LEADER) ? 1 : 0;
            if (recovered) {
                progress(String.format(
                        Locale.ROOT,
                        "  healthy after %.1f s; repairs: %s",
                        secondsSince(startNanos),
                        repaired.isEmpty() ? "none" : repaired));
            }
            checkAfterFault();
        }
        checkFinalState();
        report.count("faults", done);
        report.countEach("  ", counts());
        report.count("faults that needed the voting fence", fenced);
        report.countEach("repairs: ", repairs.totals());
    }
}
