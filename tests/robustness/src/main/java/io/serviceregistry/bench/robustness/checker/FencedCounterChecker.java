package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.robustness.history.HistoryOp;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.AcquireLockResponse;
import io.serviceregistry.proto.v1.GetLockResponse;
import io.serviceregistry.proto.v1.TransactRequest;
import io.serviceregistry.proto.v1.TransactResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Checks fencing tokens, and the counter that they guard, from the clients' history alone. It uses neither the Raft log nor the model.
 *
 * <ol>
 *   <li>A token belongs to one session, and no operation returns a lower token than one that was returned before it was called.
 *   <li>In the order of their revisions, acknowledged increments have rising tokens and rising values.
 *   <li>Every lower value was written by an increment that was acknowledged or is indeterminate.
 * </ol>
 *
 * <p>Assumes one lock, and at most one increment per token.
 */
public final class FencedCounterChecker {
    /** The key of the counter. Its flags hold the value, and an increment writes it first. */
    public static final String KEY = "counter";

    private static final int MAX_VIOLATIONS = 100;

    private record Holder(HistoryOp op, long session, long token) {}

    private record Increment(HistoryOp op, long token, long value) {
        static Increment of(HistoryOp op) {
            TransactRequest request = (TransactRequest) op.request();
            return new Increment(
                    op,
                    request.getConditions(0).getToken(),
                    request.getWrites(0).getFlags());
        }
    }

    private final RobustnessReport report;
    private int violations;

    private FencedCounterChecker(RobustnessReport report) {
        this.report = report;
    }

    /** Checks operations that are ordered by call time. Adds nothing to the report if none is on locks or keys. */
    static void check(List<HistoryOp> operations, RobustnessReport report) {
        if (operations.stream().anyMatch(op -> op.kind().isOnLocksOrKeys())) {
            FencedCounterChecker checker = new FencedCounterChecker(report);
            checker.checkTokens(
                    operations.stream().flatMap(op -> holder(op).stream()).toList());
            checker.checkIncrements(operations.stream()
                    .filter(op -> op.kind() == HistoryOp.Kind.TRANSACT)
                    .map(Increment::of)
                    .toList());
        }
    }

    private static Optional<Holder> holder(HistoryOp op) {
        if (op.kind() == HistoryOp.Kind.ACQUIRE_LOCK
                && op.response() instanceof AcquireLockResponse response
                && response.getAcquired()) {
            return Optional.of(new Holder(op, ((AcquireLockRequest) op.request()).getSessionId(), response.getToken()));
        }
        return op.kind() == HistoryOp.Kind.GET_LOCK
                        && op.isLinearizable()
                        && op.response() instanceof GetLockResponse response
                        && response.hasLock()
                ? Optional.of(new Holder(
                        op,
                        response.getLock().getSessionId(),
                        response.getLock().getToken()))
                : Optional.empty();
    }

    private void checkTokens(List<Holder> byCall) {
        List<Holder> byReturn = byCall.stream()
                .sorted(Comparator.comparingLong(holder -> holder.op().returnNanos()))
                .toList();
        Map<Long, Long> sessionByToken = new TreeMap<>();
        int returned = 0;
        long highest = 0;
        for (Holder holder : byCall) {
            for (; byReturn.get(returned).op().returnNanos() < holder.op().callNanos(); returned++) {
                highest = Math.max(highest, byReturn.get(returned).token());
            }
            if (holder.token() < highest) {
                violated("OneHolder", holder.op(), "returned token " + holder.token() + " after token " + highest);
            }
            long owner = sessionByToken.computeIfAbsent(holder.token(), none -> holder.session());
            if (owner != holder.session()) {
                violated(
                        "OneHolder",
                        holder.op(),
                        "returned token " + holder.token() + ", which session " + owner + " has too");
            }
        }
        report.count("fencing tokens returned", sessionByToken.size());
        List<Long> sessions = List.copyOf(sessionByToken.values());
        report.count(
                "  lock hand-overs to another session",
                IntStream.range(1, sessions.size())
                        .filter(i -> !sessions.get(i).equals(sessions.get(i - 1)))
                        .count());
    }

    private void checkIncrements(List<Increment> all) {
        List<Increment> acknowledged = all.stream()
                .filter(increment -> increment.op().isSuccess())
                .sorted(Comparator.comparingLong(
                        increment -> ((TransactResponse) increment.op().response()).getRevision()))
                .toList();
        Set<Long> perhapsWritten = all.stream()
                .filter(increment -> increment.op().isIndeterminate())
                .map(Increment::value)
                .collect(Collectors.toSet());
        long value = 0;
        long token = 0;
        for (Increment next : acknowledged) {
            if (next.value() <= value) {
                violated("AtomicKeys", next.op(), "lost an update: the counter was already " + value);
            } else if (next.token() <= token) {
                violated("AtomicKeys", next.op(), "was applied after a write with token " + token);
            } else if (!LongStream.range(value + 1, next.value()).allMatch(perhapsWritten::contains)) {
                violated(
                        "AtomicKeys",
                        next.op(),
                        "follows the value " + value + ", and no increment explains the values between them");
            }
            value = next.value();
            token = Math.max(token, next.token());
        }
        report.count("counter increments acknowledged", acknowledged.size());
        report.count(
                "  rejected for a stale token",
                all.stream()
                        .filter(increment -> increment.op().record().getReason().equals("CONDITION_FAILED"))
                        .count());
        if (acknowledged.isEmpty()) {
            report.addUndecided("no lock holder has incremented the counter");
        }
    }

    private void violated(String guarantee, HistoryOp op, String what) {
        if (++violations <= MAX_VIOLATIONS) {
            report.violated(guarantee, op.describe() + ": " + what);
        }
    }
}
