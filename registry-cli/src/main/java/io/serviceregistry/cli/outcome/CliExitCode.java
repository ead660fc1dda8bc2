package io.serviceregistry.cli.outcome;

/** The exit codes of {@code registryctl}. Scripts depend on them: codes may be added, but never changed. */
public enum CliExitCode {
    OK(0),
    /** The command failed, and no more specific code applies. */
    FAILED(1),
    /** The command line is invalid, or contains a value that the registry rejects. */
    USAGE(2),
    /** The requested object does not exist. */
    NOT_FOUND(3),
    /** No node could serve the request in time. The change was not applied. */
    UNAVAILABLE(4),
    /** The change may have been applied, or may still be. Check the state before retrying. */
    INDETERMINATE(5),
    /** A newer registration of the instance has replaced the caller's lease, or the caller has lost its lock. */
    FENCED(6),
    /** The caller has no valid token or lacks a permission. The change was not applied. */
    REFUSED(7),
    /** Another session holds the lock. The command was not run. */
    LOCKED(8);

    private final int number;

    CliExitCode(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }
}
