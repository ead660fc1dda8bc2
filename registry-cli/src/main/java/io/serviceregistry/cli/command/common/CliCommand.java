package io.serviceregistry.cli.command.common;

import io.serviceregistry.cli.outcome.CliExitCode;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/** Base class of the commands that do work. Gives them the session, and closes the session's client when they finish. */
public abstract class CliCommand implements Callable<Integer> {
    @SuppressWarnings("NullAway.Init") // set when the command is added to the command line
    protected CliInvocationContext session;

    @Spec
    private @Nullable CommandSpec command;

    private int exitCode;

    /** Sets the session. Must be called before the command runs. */
    public final void attachTo(CliInvocationContext session) {
        this.session = session;
    }

    /** Runs the command. It exits with 0 unless it throws or calls {@link #exitWith}. */
    protected abstract void execute() throws IOException, InterruptedException;

    /** Sets the exit code for a result that is not an error message, such as an unhealthy cluster. */
    protected final void exitWith(int code) {
        exitCode = code;
    }

    @Override
    public final Integer call() throws IOException, InterruptedException {
        exitCode = CliExitCode.OK.number();
        try {
            rejectEmptyLists();
            selectNamespace();
            execute();
            return exitCode;
        } finally {
            session.closeClient();
            session.logins().stopRenewing();
            session.terminal().flush();
            session.deleteTemporaryFiles();
        }
    }

    /** Rejects a blank namespace, which the API would take for "default", and applies {@code REGISTRY_NAMESPACE} in place of {@code -n}. */
    private void selectNamespace() {
        CommandSpec spec = Objects.requireNonNull(command);
        for (ArgSpec argument : spec.args()) {
            if (argument.paramLabel().equals("NAMESPACE")
                    && argument.originalStringValues().stream().anyMatch(String::isBlank)) {
                String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
                throw new IllegalArgumentException(name + ": empty (expected: a name, such as default)");
            }
        }
        OptionSpec option = spec.findOption("--namespace");
        if (option == null || option.isMultiValue()) {
            return;
        }
        if (option.originalStringValues().isEmpty()) {
            session.namespaceVariable().ifPresent(option::setValue);
        }
        ServiceArguments.qualify(spec, option);
    }

    /** Rejects a list such as {@code "$A,$B"} with unset variables. Picocli reads it like an absent option, which often selects everything. */
    private void rejectEmptyLists() {
        for (OptionSpec option : Objects.requireNonNull(command).options()) {
            if (!option.splitRegex().isEmpty()
                    && option.originalStringValues().stream().anyMatch(value -> value.matches("\\s*,[\\s,]*"))) {
                throw new IllegalArgumentException(
                        option.longestName() + " has only commas (expected: at least one value)");
            }
        }
    }
}
