package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.history.proto.TokenUse;
import io.serviceregistry.bench.history.proto.TokenUse.Kind;
import io.serviceregistry.bench.robustness.history.HistoryOp;
import io.serviceregistry.bench.robustness.history.OperationHistory;
import java.util.HashMap;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks that a token works until it is revoked, and not afterwards. Needs no Raft log.
 *
 * <ol>
 *   <li>No call is denied before the revocation was requested.
 *   <li>No call succeeds if it started after the revocation was acknowledged.
 *   <li>A watch is closed within one second of the acknowledgement if its node had contact with a quorum. The history proves such contact
 *       if the node received and served a linearizable read from any client in each half of that second.
 * </ol>
 */
final class TokenRevocationChecker {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final Set<String> AUTH_ERRORS = Set.of("UNAUTHENTICATED", "PERMISSION_DENIED", "PERMISSION_CHANGED");

    private final Map<String, NavigableMap<Long, Long>> reads = new HashMap<>(); // per node: call time to return time
    private final Map<String, Long> requestedNanos = new HashMap<>();
    private final Map<String, Long> ackedNanos = new HashMap<>();
    private final Map<String, Integer> served = new TreeMap<>();
    private final Map<String, Integer> later = new TreeMap<>();
    private final LongSummaryStatistics watchNanos = new LongSummaryStatistics();
    private final RobustnessReport report;
    private int withoutQuorum;

    TokenRevocationChecker(OperationHistory history, RobustnessReport report) {
        this.report = report;
        for (HistoryOp op : history.operations()) {
            if (op.isSuccess() && !op.kind().isWrite() && op.isLinearizable()) {
                readsOf(op.record().getNode()).merge(op.callNanos(), op.returnNanos(), Math::min);
            }
        }
        for (TokenUse use : history.tokenUses()) {
            if (use.getKind() == Kind.KIND_REVOCATION) {
                requestedNanos.merge(use.getWho(), use.getCallNanos(), Math::min);
                if (use.getReason().isEmpty()) {
                    ackedNanos.merge(use.getWho(), use.getReturnNanos(), Math::min);
                }
            }
        }
        history.tokenUses().stream()
                .filter(use -> use.getKind() != Kind.KIND_REVOCATION && ackedNanos.containsKey(use.getWho()))
                .forEach(this::checkCall);
    }

    private void checkCall(TokenUse use) {
        long acked = ackedNanos.getOrDefault(use.getWho(), HistoryOp.NEVER);
        boolean succeeded = use.getReason().isEmpty();
        boolean rejected = AUTH_ERRORS.contains(use.getReason());
        if (rejected && use.getReturnNanos() < requestedNanos.getOrDefault(use.getWho(), HistoryOp.NEVER)) {
            violated("Linearizable", use, "got " + use.getReason() + " before any revocation");
        } else if (use.getKind() == Kind.KIND_WATCHING) {
            checkWatchEnd(use, acked, rejected);
        } else if (use.getCallNanos() > acked) {
            later.merge(succeeded ? "succeeded" : rejected ? "rejected" : "failed", 1, Integer::sum);
            if (succeeded) {
                String what =
                        String.format(Locale.ROOT, "succeeded; the revocation was acknowledged at %.3f s", acked / 1e9);
                violated("RevokedMeansRefused", use, what);
            }
        } else if (succeeded) {
            served.merge(kindOf(use), 1, Integer::sum);
        }
    }

    private void checkWatchEnd(TokenUse watch, long acked, boolean rejected) {
        long nanos = Math.max(0, watch.getReturnNanos() - acked);
        if (!rejected && nanos <= SECOND_NANOS) {
            return; // a connection failure closed the watch, which proves nothing
        }
        if (!readsInHalfASecond(watch.getNode(), acked)
                || !readsInHalfASecond(watch.getNode(), acked + SECOND_NANOS / 2)) {
            withoutQuorum++;
            return;
        }
        watchNanos.accept(nanos);
        if (nanos > SECOND_NANOS) {
            String what = String.format(
                    Locale.ROOT, "was closed %.3f s after the revocation, with %s", nanos / 1e9, watch.getReason());
            violated("RevokedMeansRefused", watch, what);
        }
    }

    private boolean readsInHalfASecond(String node, long fromNanos) {
        long toNanos = fromNanos + SECOND_NANOS / 2;
        return readsOf(node).subMap(fromNanos, toNanos).values().stream().anyMatch(returned -> returned <= toNanos);
    }

    private NavigableMap<Long, Long> readsOf(String node) {
        return reads.computeIfAbsent(node, none -> new TreeMap<>());
    }

    private void violated(String promise, TokenUse use, String what) {
        report.violated(
                promise,
                String.format(
                        Locale.ROOT,
                        "%s of %s through %s, started at %.3f s, %s",
                        kindOf(use),
                        use.getWho(),
                        use.getNode(),
                        use.getCallNanos() / 1e9,
                        what));
    }

    private static String kindOf(TokenUse use) {
        return use.getKind().name().replace("KIND_", "").toLowerCase(Locale.ROOT);
    }

    /** Adds the statistics to the report. The check is undecided unless the history has calls before and after a revocation, and a watch that spans one. */
    void finish() {
        report.count("tokens revoked", ackedNanos.size());
        report.count("  calls served before", HistoryChecker.format(served));
        report.count("  calls started afterwards", HistoryChecker.format(later));
        double slowest = Math.max(0, watchNanos.getMax()) / 1e6;
        report.count(
                "  watches closed",
                String.format(Locale.ROOT, "%d, the slowest after %.0f ms", watchNanos.getCount(), slowest));
        report.count("  watches on nodes without quorum", withoutQuorum);
        if (served.isEmpty() || later.isEmpty() || watchNanos.getCount() == 0) {
            report.addUndecided("no revocation has calls before and after it, or no watch spans one");
        }
    }
}
