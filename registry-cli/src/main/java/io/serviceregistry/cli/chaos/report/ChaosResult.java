package io.serviceregistry.cli.chaos.report;

import io.serviceregistry.cli.chaos.ChaosReport;
import io.serviceregistry.cli.chaos.application.ApplicationReport;
import io.serviceregistry.cli.chaos.application.ApplicationVerdict;
import io.serviceregistry.cli.outcome.CliExitCode;
import org.jspecify.annotations.Nullable;

/**
 * The verdicts of a chaos run on the registry and on the application.
 *
 * @param application null if the run did not observe the application
 */
public record ChaosResult(
        long seed, ChaosReport registry, @Nullable ApplicationReport application, String repeatCommand) {
    /** Returns the exit code. A violated guarantee takes precedence, because it may be why the application failed. */
    public CliExitCode exitCode() {
        if (!registry.isClean()) {
            return CliExitCode.FAILED;
        }
        if (baselineFailed()) {
            return CliExitCode.BASELINE_FAILED;
        }
        return application != null && application.verdict() == ApplicationVerdict.FAILED
                ? CliExitCode.APPLICATION_FAILED
                : CliExitCode.OK;
    }

    boolean isComplete() {
        return application == null || application.complete();
    }

    boolean baselineFailed() {
        return application != null && !application.baselineProblems().isEmpty();
    }

    String registryVerdict() {
        if (!registry.isClean()) {
            return "NOT CLEAN: " + registry.violations().size() + " violations";
        }
        if (!isComplete()) {
            return "INCOMPLETE: no guarantee was violated so far";
        }
        return baselineFailed() ? "NOT JUDGED: no fault was injected" : "CLEAN: no guarantee was violated";
    }
}
