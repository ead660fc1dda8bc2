package io.serviceregistry.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Delays, fails or records the system calls of a running process with {@code strace}, until closed. Tracing slows down
 * all system calls of the process.
 */
public final class Strace implements AutoCloseable {
    private static final Duration ATTACH_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration DETACH_TIMEOUT = Duration.ofSeconds(5);

    private final Path directory;
    private final Path messages;
    private final Path calls;
    private final ServerProcess strace;

    private Strace(long pid, boolean record, String... options) throws IOException {
        directory = Files.createTempDirectory("strace-");
        messages = directory.resolve("messages");
        calls = directory.resolve("calls");
        List<String> command = new ArrayList<>(List.of("strace", "-f"));
        command.addAll(record ? List.of("-y", "-o", calls.toString()) : List.of("-o", "/dev/null"));
        command.addAll(List.of(options));
        command.addAll(List.of("-p", Long.toString(pid)));
        strace = ServerProcess.start("strace", command, directory, messages);
    }

    /** Runs a trial trace. Returns the reason if it fails, or empty if tracing works on this machine. */
    public static Optional<String> unavailableReason() {
        return Unchecked.findFailure(() -> SystemCommand.run("strace -f -o /dev/null -e trace=fdatasync true"));
    }

    /** Attaches to all threads of a process with the given strace options, and returns once they are traced. */
    public static Strace attach(long pid, String... options) {
        return start(pid, false, options);
    }

    /** Like {@link #attach}, and records the traced calls for {@link #calls}. */
    public static Strace record(long pid, String... options) {
        return start(pid, true, options);
    }

    private static Strace start(long pid, boolean record, String... options) {
        Strace trace = Unchecked.get(() -> new Strace(pid, record, options));
        Polling.until(ATTACH_TIMEOUT, () -> trace.messages().contains("attached") || !trace.strace.isAlive());
        String output = trace.messages();
        if (!output.contains("attached")) {
            trace.close();
            throw new IllegalStateException("strace failed to attach: " + output);
        }
        return trace;
    }

    private String messages() {
        return Unchecked.get(() -> Files.readString(messages));
    }

    /** Returns the calls recorded so far. Each line starts with the thread id. */
    public List<String> calls() {
        return Unchecked.get(() -> Files.readAllLines(calls));
    }

    /** Detaches from the process. */
    @Override
    public void close() {
        // strace hangs if the process died during a delayed call. If strace is killed, the kernel detaches it.
        strace.stop(DETACH_TIMEOUT);
        List.of(messages, calls, directory).forEach(file -> Unchecked.run(() -> Files.deleteIfExists(file)));
    }
}
