package io.serviceregistry.cli.command;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.UsageErrors;
import io.serviceregistry.cli.outcome.CliErrorReport;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;

/** Runs a command, and turns its exceptions into messages and exit codes. */
final class CommandExecution implements IExecutionStrategy, IParameterExceptionHandler, IExecutionExceptionHandler {
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    private final CliInvocationContext session;

    CommandExecution(CliInvocationContext session) {
        this.session = session;
    }

    /**
     * Runs the command unless an argument contains U+FFFD, the JVM's substitute for invalid UTF-8, which must not end up in the registry or
     * in a file name, or an argument was mistaken for a request for help.
     */
    @Override
    public int execute(ParseResult parsed) {
        for (String argument : parsed.originalArgs()) {
            if (argument.indexOf(REPLACEMENT_CHARACTER) >= 0) {
                throw new ParameterException(
                        parsed.asCommandLineList().get(0),
                        "'" + argument + "' is not UTF-8, or the locale C.UTF-8 is not installed");
            }
        }
        UsageErrors.rejectAccidentalHelp(parsed);
        return new RunLast().execute(parsed);
    }

    @Override
    public int handleParseException(ParameterException thrown, String[] args) {
        return session.fail(UsageErrors.report(thrown), thrown, wantsJson(args));
    }

    @Override
    public int handleExecutionException(Exception thrown, CommandLine commandLine, ParseResult parsed) {
        return session.fail(CliErrorReport.of(thrown), thrown, session.isJson());
    }

    /** Returns whether the raw arguments request JSON output. Used if parsing fails, when the parsed options are not available. */
    private static boolean wantsJson(String[] args) {
        List<String> given = Arrays.asList(args);
        int end = given.contains("--") ? given.indexOf("--") : given.size();
        String joined = String.join(" ", given.subList(0, end)).toLowerCase(Locale.ROOT);
        return (' ' + joined + ' ').matches(".* (-o ?=?|--output[ =])json .*");
    }
}
