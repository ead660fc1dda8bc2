package io.serviceregistry.cli.command.apply;

import io.serviceregistry.cli.apply.ChangeWriter;
import io.serviceregistry.cli.apply.LiveResourceReader;
import io.serviceregistry.cli.apply.PlannedChange;
import io.serviceregistry.cli.apply.PlannedChange.Action;
import io.serviceregistry.cli.apply.ResourceId;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options and the output that {@code apply} and {@code backup import} share. */
public final class ChangePlanRunner {

    @Option(names = "--dry-run", description = "Show the differences, and change nothing.")
    private boolean dryRun;

    @Option(
            names = "--show-values",
            description = "Show the values of keys, which may be secrets, instead of their sizes.")
    private boolean showValues;

    boolean isDryRun() {
        return dryRun;
    }

    /** Prints a plan as a dry run does, but does not fail if it has a conflict. */
    void print(CliInvocationContext session, List<PlannedChange> plan) {
        ChangePrinter printer = new ChangePrinter(session, true, showValues);
        plan.forEach(printer::add);
        printer.finish();
    }

    /**
     * Writes a plan, unless this is a dry run or the plan has a conflict. Prints the result of each write, even if one fails.
     *
     * @param locations the file and line of the resources that have one
     */
    public void run(
            CliInvocationContext session,
            LiveResourceReader live,
            List<PlannedChange> plan,
            Map<ResourceId, String> locations) {
        List<PlannedChange> conflicts = plan.stream()
                .filter(change -> change.action() == Action.CONFLICT)
                .toList();
        ChangePrinter printer = new ChangePrinter(session, dryRun, showValues);
        try {
            plan.stream().filter(change -> dryRun || !change.action().isWrite()).forEach(printer::add);
            if (!conflicts.isEmpty()) {
                PlannedChange first = conflicts.get(0);
                throw new CliException(
                        CliExitCode.FAILED,
                        "APPLY_CONFLICT",
                        locations.get(first.id()) + ": " + first.id() + ": " + first.reason()
                                + "; nothing was changed");
            }
            if (!dryRun) {
                new ChangeWriter(session.client(), live, session.clock()).write(plan, printer::add);
            }
        } finally {
            printer.finish();
        }
    }
}
