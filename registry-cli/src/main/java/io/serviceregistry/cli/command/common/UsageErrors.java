package io.serviceregistry.cli.command.common;

import io.serviceregistry.cli.outcome.CliErrorReport;
import io.serviceregistry.cli.text.SecretRedactor;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Builds the error messages for an invalid command line, with a suggested correction where possible. */
public final class UsageErrors {
    private static final String END_OF_OPTIONS_HINT = "put -- before a value or command with a word that starts with -";

    private UsageErrors() {}

    public static CliErrorReport report(ParameterException thrown) {
        CommandLine command = thrown.getCommandLine();
        return CliErrorReport.usage(
                message(thrown, command) + " (see '" + command.getCommandSpec().qualifiedName() + " --help')");
    }

    /**
     * Throws if picocli has taken data for a request for help or the version, as it does with {@code '-h db1'}. The command would do
     * nothing, and exit with 0.
     */
    public static void rejectAccidentalHelp(ParseResult root) {
        List<String> words = root.originalArgs().stream()
                .takeWhile(word -> !word.equals("--"))
                .toList();
        for (ParseResult parsed = root; parsed != null; parsed = parsed.subcommand()) {
            if (!parsed.isUsageHelpRequested() && !parsed.isVersionHelpRequested()) {
                continue;
            }
            CommandLine command = parsed.commandSpec().commandLine();
            boolean mayBeData =
                    acceptsAnyText(command) && !parsed.matchedPositionals().isEmpty();
            String deliberate = mayBeData ? "--help" : "--?help|--version|-[hV]+";
            if (words.stream().noneMatch(word -> word.matches(deliberate))) {
                throw new ParameterException(
                        command,
                        "an argument was read as the option " + (parsed.isUsageHelpRequested() ? "-h" : "-V")
                                + ", and nothing was done; " + END_OF_OPTIONS_HINT);
            }
        }
    }

    private static boolean acceptsAnyText(CommandLine command) {
        return command.getCommandSpec().positionalParameters().stream()
                .anyMatch(parameter ->
                        parameter.index().min() > 0 && parameter.paramLabel().matches("VALUE|COMMAND"));
    }

    private static String message(ParameterException thrown, CommandLine command) {
        if (thrown instanceof UnmatchedArgumentException unmatched) {
            String first = unmatched.getUnmatched().get(0);
            String problem = unmatched.isUnknownOption()
                    ? "unknown option '" + SecretRedactor.key(first) + "'"
                    : command.getSubcommands().isEmpty()
                            ? "unexpected argument '" + first + "'"
                            : "unknown command '" + first + "'";
            List<String> similar = unmatched.isUnknownOption()
                    ? NameSuggestions.options(command, first)
                    : NameSuggestions.commands(command, first);
            if (unmatched.isUnknownOption()
                    && acceptsAnyText(command)
                    && (!first.startsWith("--") || similar.isEmpty())) {
                return problem + "; " + END_OF_OPTIONS_HINT;
            }
            return similar.isEmpty() ? problem : problem + "; did you mean " + String.join(" or ", similar) + "?";
        }
        return String.valueOf(thrown.getMessage());
    }

    /** Returns the error for a command group that was run without a subcommand. */
    static ParameterException noCommand(CommandLine command) {
        if (command.getParent() == null) {
            return new ParameterException(command, "specify a command, such as 'cluster up', 'register' or 'services'");
        }
        return new ParameterException(
                command,
                "specify a subcommand of '" + command.getCommandSpec().qualifiedName() + "': "
                        + String.join(", ", command.getSubcommands().keySet()));
    }
}
