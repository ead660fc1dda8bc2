package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.cli.chaos.probe.ProbeSummary;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the application suffered from one fault, until it had recovered. All times are Unix times.
 *
 * @param eventMillis the time of the {@link OutageEvent}, or null if there was none
 * @param findings the reasons why the application failed
 */
public record FaultOutcome(
        InjectedFault fault,
        long startMillis,
        @Nullable Long eventMillis,
        long revertedMillis,
        long endMillis,
        ApplicationVerdict verdict,
        ProbeSummary probe,
        List<ChaosTimeline.Absence> absences,
        List<Finding> findings) {
    /** Returns the remedy, which all findings share, or empty if the application did not fail. */
    public Optional<ChaosRemedy> findRemedy() {
        return findings.stream().map(Finding::remedy).findFirst();
    }

    /** One reason why the application failed. */
    public record Finding(String observed, ChaosRemedy remedy) {}
}
