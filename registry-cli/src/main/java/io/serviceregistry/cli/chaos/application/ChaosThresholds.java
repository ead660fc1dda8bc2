package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.cli.chaos.probe.ProbeSummary;
import io.serviceregistry.cli.output.HumanDuration;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * What the application may suffer in each fault.
 *
 * @param failedInCrash the failed calls that are also acceptable if the fault {@linkplain FaultEvidence#isCrash is a crash}
 * @param countsOnly whether the user has set {@code failedInCrash}, which then allows failed calls of every sort
 * @param recovery how long calls and instances may take to return to normal
 */
public record ChaosThresholds(
        CallLimit failed,
        CallLimit failedInCrash,
        boolean countsOnly,
        CallLimit slow,
        Duration gap,
        Duration recovery) {
    /** By default, a crash may fail the calls of this many seconds, which covers the timeouts before an ejection. */
    private static final int CRASH_SECONDS = 3;

    /** Each calling process needs five failures for an ejection, however low the rate is. */
    private static final int MIN_CRASH_CALLS = 30;

    public static CallLimit defaultFailedInCrash(int probeRate) {
        return new CallLimit(BigDecimal.valueOf(Math.max(MIN_CRASH_CALLS, CRASH_SECONDS * probeRate)), false);
    }

    /** Describes each threshold that the calls exceed. */
    List<String> exceededBy(ProbeSummary probe, boolean crash) {
        List<String> exceeded = new ArrayList<>();
        if (failed.isExceededBy(probe.failed(), probe.calls())
                && (!crash || failedInCrash.isExceededBy(probe.failed(), probe.calls()))) {
            exceeded.add(probe.failed() + " of " + probe.calls() + " calls failed ("
                    + (crash ? "--max-failed-in-crash " + failedInCrash : "--max-failed " + failed)
                    + "), the first with: " + probe.failures().get(0).error());
        }
        if (slow.isExceededBy(probe.slow(), probe.calls())) {
            exceeded.add(probe.slow() + " of " + probe.calls() + " calls were slow (--max-slow " + slow + ')');
        }
        if (probe.longestGapMillis() > gap.toMillis()) {
            exceeded.add("no call succeeded for " + HumanDuration.format(Duration.ofMillis(probe.longestGapMillis()))
                    + " (--max-gap " + HumanDuration.format(gap) + ')');
        }
        return exceeded;
    }
}
