package io.serviceregistry.cli.process;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Unblocks SIGQUIT in the programs that users configure. Java 17 passes the signal on blocked, so that a proxy which a reload command starts
 * could not be stopped with it. Has no effect without {@code env} of GNU coreutils 8.31 or later. Thread-safe.
 */
public final class ChildSignalMask {
    private static final List<String> UNBLOCK = List.of("env", "--default-signal=QUIT");

    private static @Nullable Boolean supported; // guarded by the class

    private ChildSignalMask() {}

    /** Starts a shell with SIGQUIT unblocked. Changes the command of the builder. */
    public static Process start(ProcessBuilder shell) throws IOException {
        if (isSupported()) {
            shell.command(
                    Stream.concat(UNBLOCK.stream(), shell.command().stream()).toList());
        }
        return shell.start();
    }

    private static synchronized boolean isSupported() throws IOException {
        if (supported == null) {
            Process probe = new ProcessBuilder(UNBLOCK)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            supported = probe.onExit().join().exitValue() == 0;
        }
        return supported;
    }
}
