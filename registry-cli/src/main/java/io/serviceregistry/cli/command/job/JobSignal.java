package io.serviceregistry.cli.command.job;

/** A signal that {@code registryctl} passes on to its job. {@code bin/job-wrapper.sh} has the same list. */
public enum JobSignal {
    HUP(1),
    INT(2),
    QUIT(3),
    /** Reported if the launcher has died, because it cannot catch this signal. */
    KILL(9),
    TERM(15),
    USR1(0),
    USR2(0),
    ALRM(0),
    WINCH(0);

    /** A shell reports a process that a signal has ended as this number plus that of the signal. */
    public static final int EXIT_BASE = 128;

    private final int exitNumber; // the POSIX number if the signal requests an exit, and otherwise 0

    JobSignal(int exitNumber) {
        this.exitNumber = exitNumber;
    }

    public boolean requestsExit() {
        return exitNumber != 0;
    }

    /** Returns the exit code of a process that has exited at the request of this signal. */
    public int exitCode() {
        return EXIT_BASE + exitNumber;
    }
}
