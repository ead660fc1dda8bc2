package io.serviceregistry.cli.command.common;

import io.serviceregistry.cli.outcome.CliExitCode;
import java.io.IOException;
import java.util.concurrent.Callable;

/** Base class of the commands that do work. Gives them the session, and closes the session's client when they finish. */
public abstract class CliCommand implements Callable<Integer> {
    @SuppressWarnings("NullAway.Init") // set when the command is added to the command line
    protected CliInvocationContext session;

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
            execute();
            return exitCode;
        } finally {
            session.closeClient();
            session.terminal().flush();
        }
    }
}
