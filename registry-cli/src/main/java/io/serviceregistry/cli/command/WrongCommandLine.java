package io.serviceregistry.cli.command;

import io.serviceregistry.cli.outcome.ErrorReport;
import io.serviceregistry.cli.text.Redacted;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** What a user is told whose command line cannot be understood: what is wrong, and what would be right. */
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
                    ? "there is no option '" + Redacted.key(first) + "'"
                    : command.getSubcommands().isEmpty()
                            ? "'" + first + "' is one argument too many"
                            : "there is no command '" + first + "'";
            List<String> similar = unmatched.getSuggestions(); // the most similar first
            return similar.isEmpty() ? what : what + "; did you mean " + similar.get(0) + "?";
        }
        return String.valueOf(thrown.getMessage());
    }

    /** Of a command that does nothing by itself. */
    static ParameterException noCommand(CommandLine command) {
        return new ParameterException(
                command,
                "name a command of '" + command.getCommandSpec().qualifiedName() + "': "
                        + String.join(", ", command.getSubcommands().keySet()));
    }
}
