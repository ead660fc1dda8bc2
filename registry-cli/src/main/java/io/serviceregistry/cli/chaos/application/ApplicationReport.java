package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.cli.chaos.probe.ProbeLoop;
import io.serviceregistry.cli.chaos.probe.ProbeSummary;
import java.util.List;

/**
 * Everything that a run has observed of the application. All times are Unix times.
 *
 * @param baselineProblems why the baseline failed; empty if it passed
 * @param complete false if the run had not ended when this report was made
 */
public record ApplicationReport(
        ApplicationPlan plan,
        long startMillis,
        long endMillis,
        ProbeSummary baseline,
        List<String> baselineProblems,
        List<FaultOutcome> faults,
        List<ChaosTimeline.Leadership> leaders,
        List<ChaosTimeline.Change> instances,
        List<ProbeLoop.Second> seconds,
        CoverageGaps gaps,
        boolean complete) {
    public ApplicationVerdict verdict() {
        if (count(ApplicationVerdict.FAILED) > 0) {
            return ApplicationVerdict.FAILED;
        }
        return !complete || faults.isEmpty() || count(ApplicationVerdict.NOT_JUDGED) > 0
                ? ApplicationVerdict.NOT_JUDGED
                : ApplicationVerdict.PASSED;
    }

    /** Returns the reason for the verdict. */
    public String summary() {
        if (!baselineProblems.isEmpty()) {
            return "the baseline failed, so no fault was injected: " + String.join("; ", baselineProblems);
        }
        if (!complete) {
            return "the run is incomplete; " + count(ApplicationVerdict.FAILED) + " of " + faults.size()
                    + " faults have failed so far";
        }
        return switch (verdict()) {
            case FAILED -> count(ApplicationVerdict.FAILED) + " of " + faults.size() + " faults failed";
            case PASSED ->
                plan.probe() == null
                        ? "its instances returned after every fault; without a probe, no call was tested"
                        : "it recovered from every fault within the thresholds";
            case NOT_JUDGED -> plan.isJudged() ? "the registry failed" : "the run had neither --services nor a probe";
        };
    }

    private long count(ApplicationVerdict verdict) {
        return faults.stream().filter(fault -> fault.verdict() == verdict).count();
    }
}
