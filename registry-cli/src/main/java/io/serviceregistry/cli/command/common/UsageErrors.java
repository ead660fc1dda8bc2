package io.serviceregistry.cli.command.common;

import io.serviceregistry.cli.outcome.CliErrorReport;
import io.serviceregistry.cli.text.SecretRedactor;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Builds the error messages for an invalid command line, with a suggested correction where possible. */
public final class UsageErrors {
    private UsageErrors() {}

    public static CliErrorReport report(ParameterException thrown) {
        CommandLine command = thrown.getCommandLine();
        return CliErrorReport.usage(
                message(thrown, command) + " (see '" + command.getCommandSpec().qualifiedName() + " --help')");
    }

    private static String message(ParameterException thrown, CommandLine command) {
        if (thrown instanceof UnmatchedArgumentException unmatched) {
            String first = unmatched.getUnmatched().get(0);
            String problem = unmatched.isUnknownOption()
                    ? "unknown option '" + SecretRedactor.key(first) + "'"
                    : command.getSubcommands().isEmpty()
                            ? "unexpected argument '" + first + "'"
                            : "unknown command '" + first + "'";
            List<String> similar = unmatched.getSuggestions(); // most similar first
            return similar.isEmpty() ? problem : problem + "; did you mean " + similar.get(0) + "?";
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
