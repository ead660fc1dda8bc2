package io.serviceregistry.cli.io;

import java.nio.charset.StandardCharsets;

/** Reads the standard error of a child process on a thread of its own, so that a full pipe cannot block the process. */
public final class ChildStderrReader {
    private final Thread reader;
    private volatile String last = "";

    /** Starts reading, and retains only the last non-blank line. */
    public ChildStderrReader(Process process) {
        reader = new Thread(
                () -> process.errorReader(StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> !line.isBlank())
                        .forEach(line -> last = line),
                "errors-of-program");
        reader.start();
    }

    /** Waits for the end of the stream, and returns its last non-blank line, or the empty string if there is none. */
    public String await() throws InterruptedException {
        reader.join();
        return last;
    }
}
