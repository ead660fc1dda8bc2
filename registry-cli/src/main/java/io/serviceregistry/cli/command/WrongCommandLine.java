package io.serviceregistry.cli.command;

import io.serviceregistry.cli.outcome.ErrorReport;
import io.serviceregistry.cli.text.Redacted;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Builds the error messages for an invalid command line, with a suggested correction where possible. */
final class WrongCommandLine {
    private WrongCommandLine() {}

    static ErrorReport report(ParameterException thrown) {
        CommandLine command = thrown.getCommandLine();
        return ErrorReport.usage(
                message(thrown, command) + " (see '" + command.getCommandSpec().qualifiedName() + " --help')");
    }

    private static String message(ParameterException thrown, CommandLine command) {
        if (thrown instanceof UnmatchedArgumentException unmatched) {
            String first = unmatched.getUnmatched().get(0);
            String what = unmatched.isUnknownOption()
                    ? "unknown option '" + Redacted.key(first) + "'"
                    : command.getSubcommands().isEmpty()
                            ? "unexpected argument '" + first + "'"
                            : "unknown command '" + first + "'";
            List<String> similar = unmatched.getSuggestions(); // most similar first
            return similar.isEmpty() ? what : what + "; did you mean " + similar.get(0) + "?";
        }
        return String.valueOf(thrown.getMessage());
    }

    /** Returns the error for a command group that was run without a subcommand. */
    static ParameterException noCommand(CommandLine command) {
        return new ParameterException(
                command,
                "specify a subcommand of '" + command.getCommandSpec().qualifiedName() + "': "
                        + String.join(", ", command.getSubcommands().keySet()));
    }
}
