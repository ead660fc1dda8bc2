package io.serviceregistry.node.fault;

/** Thrown if a node fails to start. The message is a single line for the operator. */
public final class StartException extends Exception {
    private static final long serialVersionUID = 1L;

    private final ExitCode exitCode;

    public StartException(ExitCode exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    public StartException(ExitCode exitCode, String message, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
    }

    /** Returns the code with which the process should exit. */
    public ExitCode exitCode() {
        return exitCode;
    }
}
