package io.serviceregistry.cli.chaos.probe;

import java.util.Comparator;
import java.util.List;

/**
 * The calls that started in one period.
 *
 * @param longestGapMillis the longest time in which no call succeeded
 * @param failures the first {@link #MAX_FAILURES} failed calls
 */
public record ProbeSummary(int calls, int failed, int slow, long longestGapMillis, List<ProbeCall> failures) {
    /** Keeps the report of a long run small. */
    public static final int MAX_FAILURES = 100;

    public static final ProbeSummary NONE = new ProbeSummary(0, 0, 0, 0, List.of());

    public static ProbeSummary of(List<ProbeCall> calls, long fromMillis, long toMillis) {
        long gap = 0;
        long last = fromMillis;
        for (long success : calls.stream()
                .filter(call -> !call.failed())
                .mapToLong(ProbeCall::endMillis)
                .sorted()
                .toArray()) {
            gap = Math.max(gap, Math.min(success, toMillis) - last);
            last = success;
        }
        List<ProbeCall> failures = calls.stream()
                .filter(ProbeCall::failed)
                .sorted(Comparator.comparingLong(ProbeCall::startMillis))
                .toList();
        return new ProbeSummary(
                calls.size(),
                failures.size(),
                (int) calls.stream().filter(ProbeCall::slow).count(),
                Math.max(gap, toMillis - last),
                failures.stream().limit(MAX_FAILURES).toList());
    }

    /** Returns true if there were calls, and none failed or was slow. */
    public boolean isUnaffected() {
        return calls > 0 && failed + slow == 0;
    }

    public String describe() {
        return calls + " calls, " + failed + " failed, " + slow + " slow";
    }
}
