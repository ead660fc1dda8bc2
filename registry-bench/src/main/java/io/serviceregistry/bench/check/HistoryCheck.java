package io.serviceregistry.bench.check;

import io.serviceregistry.bench.check.wgl.Call;
import io.serviceregistry.bench.check.wgl.Linearizability.Finding;
import io.serviceregistry.bench.check.wgl.ServiceOperation;
import io.serviceregistry.bench.check.wgl.ServiceSpecification;
import io.serviceregistry.bench.history.ExportedLog;
import io.serviceregistry.bench.history.HistoryWriter;
import io.serviceregistry.bench.history.Op;
import io.serviceregistry.bench.history.StoredHistory;
import io.serviceregistry.bench.model.Model;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Runs all checkers on a recorded history and on the Raft logs of the nodes. */
public final class HistoryCheck {
    /**
     * Maximum number of linearizability search steps per history partition (about 2 s). Beyond it, the partition is reported as undecided.
     */
    static final long MAX_TRIES = 300_000;

    private final Map<String, String> counts = new LinkedHashMap<>();
    private final List<Violation> violations = new ArrayList<>();
    private final List<String> undecided = new ArrayList<>();

    private HistoryCheck() {}

    /**
     * The combined result of the checkers.
     *
     * @param counts human-readable statistics, in display order
     * @param undecided descriptions of the checks that were inconclusive
     */
    public record Result(Map<String, String> counts, List<Violation> violations, List<String> undecided) {
        /** Returns true if there is no violation and no check was inconclusive. */
        public boolean isClean() {
            return violations.isEmpty() && undecided.isEmpty();
        }
    }

    /**
     * Checks a history.
     *
     * @param logs the exported Raft logs of the nodes; if empty, only the checks that need no log are run
     */
    public static Result of(StoredHistory history, List<ExportedLog> logs) throws IOException {
        return of(history, logs, List.of());
    }

    /** Like {@link #of(StoredHistory, List)}, with the committed entries that were archived during the run. */
    static Result of(StoredHistory history, List<ExportedLog> logs, List<ExportedEntry> archive) throws IOException {
        HistoryCheck check = new HistoryCheck();
        check.count(history);
        check.searchFor(history.operations());
        if (logs.isEmpty()) {
            check.undecided.add("no logs: log positions, leases and watches were not checked");
        } else {
            MergedLog merged = MergedLog.of(logs, archive);
            if (!archive.isEmpty() && merged.firstIndex() > 0) {
                check.undecided.add("the archive of the log has a gap: responses before entry " + merged.firstIndex()
                        + " were not checked against the log");
            }
            check.replay(history, merged);
        }
        if (!history.tokenUses().isEmpty()) {
            Result revocations = new RevocationChecker(history).result();
            check.counts.putAll(revocations.counts());
            check.violations.addAll(revocations.violations());
            check.undecided.addAll(revocations.undecided());
        }
        return new Result(check.counts, check.violations, check.undecided);
    }

    private void count(StoredHistory history) {
        Map<Op.Kind, Map<String, Integer>> kinds = new TreeMap<>();
        for (Op op : history.operations()) {
            String outcome = op.isGranted()
                    ? "ok"
                    : op.isOk() ? "rejected" : op.isNotApplied() ? "not applied" : "indeterminate";
            kinds.computeIfAbsent(op.kind(), kind -> new TreeMap<>()).merge(outcome, 1, Integer::sum);
        }
        counts.put("operations", Integer.toString(history.operations().size()));
        kinds.forEach((kind, outcomes) -> counts.put("  " + kind.name().toLowerCase(Locale.ROOT), listed(outcomes)));
    }

    static String listed(Map<String, Integer> counts) {
        return counts.toString().replaceAll("[{}]", "");
    }

    /** Runs only the linearizability search, and returns its violations. */
    static List<Violation> search(List<Op> operations) {
        HistoryCheck check = new HistoryCheck();
        check.searchFor(operations);
        return check.violations;
    }

    /**
     * Searches for a linearization of each history partition. Reads without a client id are omitted, because hundreds of them are
     * concurrent. Omitting reads cannot cause a false violation.
     */
    private void searchFor(List<Op> all) {
        List<Op> operations = all.stream()
                .filter(op -> op.record().getClient() != HistoryWriter.NOBODY)
                .toList();
        long tries = 0;
        int parts = 0;
        int largest = 0;
        for (var part : ServicePartitions.of(operations).entrySet()) {
            List<Call<ServiceOperation>> calls = part.getValue();
            Finding<ServiceOperation> finding = ServiceSpecification.check(calls, MAX_TRIES);
            parts++;
            largest = Math.max(largest, calls.size());
            tries += finding.tried();
            switch (finding.verdict()) {
                case LINEARIZABLE -> {}
                case NOT_LINEARIZABLE ->
                    violations.add(new Violation(
                            "Linearizable",
                            part.getKey() + ": no linearization explains the responses; of " + calls.size()
                                    + " operations " + finding.furthest() + " can be ordered, but not "
                                    + finding.stuck()));
                case UNDECIDED ->
                    undecided.add(part.getKey() + ": search abandoned after " + finding.tried() + " steps on "
                            + calls.size() + " operations");
            }
        }
        counts.put("linearizability partitions", parts + ", of up to " + largest + " operations");
        counts.put("  search steps", Long.toString(tries));
    }

    private void replay(StoredHistory history, MergedLog log) throws IOException {
        WitnessChecker witness = new WitnessChecker(history.operations());
        LeaseChecker leases = new LeaseChecker(history.operations());
        LoggedTruth truth = new LoggedTruth();
        Model model = log.replay(List.of(witness, leases, truth));
        violations.addAll(log.violations());
        violations.addAll(truth.violations());
        violations.addAll(witness.end(log.uncommitted()));
        violations.addAll(leases.end(model));
        counts.put(
                "log entries", log.entries().size() + ", " + log.uncommitted().size() + " more uncommitted");
        counts.put("  revisions", Long.toString(truth.revision()));
        counts.put("  digest comparisons", Integer.toString(truth.comparisons()));
        counts.put("responses checked against the log", Integer.toString(witness.judged()));
        counts.put("  not checked", Integer.toString(witness.skipped()));
        counts.put("leases granted", Integer.toString(leases.granted()));
        counts.put("  renewals", Long.toString(leases.renewals()));
        counts.put("  expiries", Integer.toString(leases.lateness().size()));
        counts.put("  late by, in ms of registry time", distribution(leases.lateness()));
        watch(history, truth);
        counts.put("lost acknowledgements", promise("AckedMeansDurable"));
        counts.put("stale or wrong reads", promise("Linearizable", "LabelledReads", "MonotonicReads"));
        counts.put("wrong expirations", promise("NoEarlyExpiry"));
    }

    private void watch(StoredHistory history, LoggedTruth logged) throws IOException {
        WatchTruth truth = logged.watchTruth();
        int before = violations.size();
        int deliveries = 0;
        int older = 0;
        for (var watch : history.watches().entrySet()) {
            RecordedWatch recorded = RecordedWatch.of(watch.getKey(), watch.getValue());
            deliveries += recorded.deliveries();
            older += WatchChecker.olderThan(truth, recorded.steps());
            violations.addAll(recorded.check(truth));
        }
        counts.put("watches", Integer.toString(history.watches().size()));
        counts.put("  deliveries", Integer.toString(deliveries));
        counts.put("  steps older than the log", Integer.toString(older));
        counts.put("  errors", Integer.toString(violations.size() - before));
    }

    private String promise(String... names) {
        List<String> wanted = List.of(names);
        return Long.toString(violations.stream()
                .filter(violation -> wanted.contains(violation.promise()))
                .count());
    }

    private static String distribution(List<Long> ascending) {
        return ascending.isEmpty()
                ? "none"
                : "p50 %d, p99 %d, max %d"
                        .formatted(
                                ascending.get(ascending.size() / 2),
                                ascending.get(ascending.size() * 99 / 100),
                                ascending.get(ascending.size() - 1));
    }
}
