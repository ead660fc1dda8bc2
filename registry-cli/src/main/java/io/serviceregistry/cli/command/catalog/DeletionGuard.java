package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import java.util.List;
import picocli.CommandLine.Option;

/** The options and the confirmation of a command that removes a whole service or namespace. */
final class DeletionGuard {
    @Option(names = "--dry-run", description = "Show what would be removed, and change nothing.")
    private boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Proceed without asking. Otherwise a terminal asks, and a script fails.")
    private boolean yes;

    boolean isDryRun() {
        return dryRun;
    }

    boolean isConfirmed() {
        return yes;
    }

    /** Shows the preview and asks the question, unless the user has already agreed. Throws if the removal must not take place. */
    void confirm(CliInvocationContext session, List<String> preview, String question) {
        if (yes) {
            return;
        }
        boolean asks = session.terminal().canAsk();
        // In JSON mode, standard error has only the error object, unless a person must decide.
        preview.forEach(asks ? session.terminal()::notice : session::noticeUnlessJson);
        if (!asks || !session.terminal().confirm(question)) {
            throw new CliException(
                    CliExitCode.FAILED,
                    "NOT_CONFIRMED",
                    "nothing was changed" + (asks ? "" : "; --yes proceeds without a question"));
        }
    }
}
