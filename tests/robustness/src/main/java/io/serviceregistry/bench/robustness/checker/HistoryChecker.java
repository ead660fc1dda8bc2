package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityChecker.SearchResult;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation;
import io.serviceregistry.bench.robustness.checker.linearizability.ServiceSequentialModel;
import io.serviceregistry.bench.robustness.checker.linearizability.TimedOperation;
import io.serviceregistry.bench.robustness.history.ExportedLog;
import io.serviceregistry.bench.robustness.history.HistoryOp;
import io.serviceregistry.bench.robustness.history.HistoryWriter;
import io.serviceregistry.bench.robustness.history.OperationHistory;
import io.serviceregistry.bench.robustness.model.RegistryModel;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Runs all checkers on a recorded history and on the Raft logs of the nodes. */
public final class HistoryChecker {
    /**
     * Maximum number of linearizability search steps per history partition (about 2 s). Beyond it, the partition is reported as undecided.
     */
    static final long MAX_SEARCH_STEPS = 300_000;

    private final RobustnessReport report = new RobustnessReport();

    private HistoryChecker() {}

    /**
     * Checks a history.
     *
     * @param logs the exported Raft logs of the nodes; if empty, only the checks that need no log are run
     */
    public static RobustnessReport of(OperationHistory history, List<ExportedLog> logs) throws IOException {
        return of(history, logs, List.of());
    }

    /** Like {@link #of(OperationHistory, List)}, with the committed entries that were archived during the run. */
    static RobustnessReport of(OperationHistory history, List<ExportedLog> logs, List<ExportedEntry> archive)
            throws IOException {
        HistoryChecker check = new HistoryChecker();
        check.count(history);
        if (history.truncated()) {
            check.report.addUndecided("the history is truncated or damaged: only its first "
                    + history.operations().size() + " operations were checked");
        }
        check.checkLinearizability(history.operations());
        FencedCounterChecker.check(history.operations(), check.report);
        if (logs.isEmpty()) {
            check.report.addUndecided("no logs: log positions, leases and watches were not checked");
        } else {
            MergedRaftLog merged = MergedRaftLog.of(logs, archive);
            if (!archive.isEmpty() && merged.firstIndex() > 0) {
                check.report.addUndecided("the archive of the log has a gap: responses before entry "
                        + merged.firstIndex() + " were not checked against the log");
            }
            check.replay(history, merged);
        }
        if (!history.tokenUses().isEmpty()) {
            new TokenRevocationChecker(history, check.report).finish();
        }
        return check.report;
    }

    /** Returns true if a history has the operations without which the checks of the counter and of revocations stay undecided. */
    public static boolean hasRequiredOperations(OperationHistory history) {
        RobustnessReport trial = new RobustnessReport();
        FencedCounterChecker.check(history.operations(), trial);
        if (!history.tokenUses().isEmpty()) {
            new TokenRevocationChecker(history, trial).finish();
        }
        return trial.undecided().isEmpty();
    }

    private void count(OperationHistory history) {
        Map<HistoryOp.Kind, Map<String, Integer>> kinds = new TreeMap<>();
        for (HistoryOp op : history.operations()) {
            String outcome = op.isSuccess()
                    ? "ok"
                    : op.isOk() ? "rejected" : op.isNotApplied() ? "not applied" : "indeterminate";
            kinds.computeIfAbsent(op.kind(), kind -> new TreeMap<>()).merge(outcome, 1, Integer::sum);
        }
        report.count("operations", history.operations().size());
        kinds.forEach((kind, outcomes) -> report.count("  " + kind.name().toLowerCase(Locale.ROOT), format(outcomes)));
    }

    static String format(Map<String, Integer> counts) {
        return counts.toString().replaceAll("[{}]", "");
    }

    /** Runs only the linearizability search, and returns its violations. */
    static List<GuaranteeViolation> linearizabilityViolations(List<HistoryOp> operations) {
        HistoryChecker check = new HistoryChecker();
        check.checkLinearizability(operations);
        return check.report.violations();
    }

    /**
     * Searches for a linearization of each history partition. Reads without a client id are omitted, because hundreds of them are
     * concurrent. Omitting reads cannot cause a false violation.
     */
    private void checkLinearizability(List<HistoryOp> all) {
        List<HistoryOp> operations = all.stream()
                .filter(op -> op.record().getClient() != HistoryWriter.NO_CLIENT)
                .toList();
        long tries = 0;
        int parts = 0;
        int largest = 0;
        for (var part : HistoryPartitioner.of(operations).entrySet()) {
            List<TimedOperation<LinearizabilityOperation>> calls = part.getValue();
            SearchResult<LinearizabilityOperation> finding = ServiceSequentialModel.check(calls, MAX_SEARCH_STEPS);
            parts++;
            largest = Math.max(largest, calls.size());
            tries += finding.steps();
            switch (finding.verdict()) {
                case LINEARIZABLE -> {}
                case NOT_LINEARIZABLE ->
                    report.violated(
                            "Linearizable",
                            part.getKey() + ": no linearization explains the responses; of " + calls.size()
                                    + " operations " + finding.furthest() + " can be ordered, but not "
                                    + finding.stuck());
                case UNDECIDED ->
                    report.addUndecided(part.getKey() + ": search abandoned after " + finding.steps() + " steps on "
                            + calls.size() + " operations");
            }
        }
        report.count("linearizability partitions", parts + ", of up to " + largest + " operations");
        report.count("  search steps", tries);
    }

    private void replay(OperationHistory history, MergedRaftLog log) throws IOException {
        ResponseOrderChecker responses = new ResponseOrderChecker(history.operations());
        LeaseExpiryChecker leases = new LeaseExpiryChecker(history.operations());
        ExpectedEventCollector truth = new ExpectedEventCollector();
        RegistryModel model = log.replay(List.of(responses, leases, truth));
        report.addAll(log.violations());
        report.addAll(truth.violations());
        report.addAll(responses.finish(log.uncommitted()));
        report.addAll(leases.finish(model));
        report.count(
                "log entries", log.entries().size() + ", " + log.uncommitted().size() + " more uncommitted");
        report.count("  revisions", truth.revision());
        report.count("  digest comparisons", truth.comparisons());
        report.count("responses checked against the log", responses.checked());
        report.count("  not checked", responses.skipped());
        report.count("leases granted", leases.granted());
        report.count("  renewals", leases.renewals());
        report.count("  expiries", leases.lateness().size());
        report.count("  late by, in ms of registry time", distribution(leases.lateness()));
        checkWatches(history, truth);
        report.count("lost acknowledgements", countViolations("AckedMeansDurable"));
        report.count("stale or wrong reads", countViolations("Linearizable", "LabelledReads", "MonotonicReads"));
        report.count("wrong expirations", countViolations("NoEarlyExpiry"));
    }

    private void checkWatches(OperationHistory history, ExpectedEventCollector logged) throws IOException {
        ExpectedWatchEvents truth = logged.expectedEvents();
        int before = report.violations().size();
        int deliveries = 0;
        int older = 0;
        for (var watch : history.watches().entrySet()) {
            RecordedWatch recorded = RecordedWatch.of(watch.getKey(), watch.getValue());
            deliveries += recorded.deliveries();
            older += WatchChecker.countStepsBefore(truth, recorded.steps());
            report.addAll(recorded.check(truth));
        }
        report.count("watches", history.watches().size());
        report.count("  deliveries", deliveries);
        report.count("  steps older than the log", older);
        report.count("  errors", report.violations().size() - before);
    }

    private long countViolations(String... names) {
        return report.violations().stream()
                .filter(violation -> List.of(names).contains(violation.promise()))
                .count();
    }

    private static String distribution(List<Long> ascending) {
        int size = ascending.size();
        return size == 0
                ? "none"
                : "p50 %d, p99 %d, max %d"
                        .formatted(ascending.get(size / 2), ascending.get(size * 99 / 100), ascending.get(size - 1));
    }
}
