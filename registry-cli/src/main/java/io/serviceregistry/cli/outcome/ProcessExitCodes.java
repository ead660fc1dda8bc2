package io.serviceregistry.cli.outcome;

import java.util.Map;
import java.util.Set;

/** Describes the exit codes of other processes. */
public final class ProcessExitCodes {
    /** The codes with which shells and Docker report a fatal signal, as far as Linux and macOS agree on its number. */
    private static final Map<Integer, String> SIGNALS = Map.of(
            129, "HUP", 130, "INT", 131, "QUIT", 132, "ILL", 134, "ABRT", 136, "FPE", 137, "KILL", 139, "SEGV", 141,
            "PIPE", 143, "TERM");

    /** Success, SIGHUP, SIGINT and SIGTERM. */
    private static final Set<Integer> ORDERLY = Set.of(0, 129, 130, 143);

    private ProcessExitCodes() {}

    /** Returns true if a process has succeeded, or has obeyed a signal that asks it to stop. */
    public static boolean isOrderly(int code) {
        return ORDERLY.contains(code);
    }

    /** Returns a text such as {@code exit code 3} or {@code signal SIGSEGV (exit code 139)}. */
    public static String describe(int code) {
        String signal = SIGNALS.get(code);
        return signal == null ? "exit code " + code : "signal SIG" + signal + " (exit code " + code + ')';
    }
}
