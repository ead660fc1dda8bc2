package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.cli.chaos.probe.ProbeSummary;
import io.serviceregistry.cli.output.HumanDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * What the application may suffer in each fault.
 *
 * @param failedInCrash the failed calls that are also acceptable if the fault {@linkplain InjectedFault#isCrash is a crash}
 * @param recovery how long calls and instances may take to return to normal
 */
public record ChaosThresholds(
        CallLimit failed, CallLimit failedInCrash, CallLimit slow, Duration gap, Duration recovery) {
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
