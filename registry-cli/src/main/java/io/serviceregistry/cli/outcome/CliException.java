package io.serviceregistry.cli.outcome;

/** Thrown if a command fails for a reason that {@code registryctl} detects itself. Carries the exit code and a one-line message. */
public final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final CliExitCode exitCode;
    private final String reason;

    /**
     * Creates an exception.
     *
     * @param exitCode the exit code of the process
     * @param reason a stable error code in the style of the server's, such as {@code NO_ADDRESS}; write a literal, so that the reference lists it
     * @param message one line that states the cause and the remedy
     */
    public CliException(CliExitCode exitCode, String reason, String message) {
        super(message);
        this.exitCode = exitCode;
        this.reason = reason;
    }

    public CliExitCode exitCode() {
        return exitCode;
    }

    public String reason() {
        return reason;
    }
}
