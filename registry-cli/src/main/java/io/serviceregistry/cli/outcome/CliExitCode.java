package io.serviceregistry.cli.outcome;

import java.util.LinkedHashMap;
import java.util.Map;

/** The exit codes of {@code registryctl}. Scripts depend on them: codes may be added, but never changed. */
public enum CliExitCode {
    OK(0, "The command succeeded."),
    FAILED(1, "The command failed, and no other code applies."),
    USAGE(2, "The command line is invalid, or the registry rejected one of its values."),
    NOT_FOUND(3, "The requested object does not exist."),
    UNAVAILABLE(4, "No node could serve the request in time. The change was not applied, so you can retry."),
    INDETERMINATE(5, "The change may have been applied, or may still be. Check the state before you retry."),
    FENCED(6, "A newer registration has replaced the instance, or 'lock' has lost its lock."),
    REFUSED(7, "The caller has no valid token, or lacks a permission. The change was not applied."),
    LOCKED(8, "'lock' did not run its command, because another session holds the lock."),
    DRIFT(9, "'apply --fail-on-drift' found that the cluster differs from the files."),
    APPLICATION_FAILED(10, "'chaos' found that the application did not survive a fault."),
    BASELINE_FAILED(11, "'chaos' injected no fault, because the application failed without one.");

    private final int number;
    private final String meaning;

    CliExitCode(int number, String meaning) {
        this.number = number;
        this.meaning = meaning;
    }

    /** Returns the meaning of each code, for the help. */
    public static Map<String, String> meanings() {
        Map<String, String> meanings = new LinkedHashMap<>();
        for (CliExitCode code : values()) {
            meanings.put(Integer.toString(code.number), code.meaning);
        }
        return meanings;
    }

    public int number() {
        return number;
    }
}
