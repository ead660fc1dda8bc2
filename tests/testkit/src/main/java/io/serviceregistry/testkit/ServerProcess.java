package io.serviceregistry.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A child process that is killed when this JVM exits, at the latest. Thread-safe.
 *
 * <p>A paused process cannot exit by itself: resume it before calling {@link #stop} or {@link #awaitExit}.
 */
public final class ServerProcess implements AutoCloseable {
    private static final Duration EXIT_TIMEOUT = Duration.ofMinutes(3); // enough to export a log on a busy machine
    private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> RUNNING.forEach(Process::destroyForcibly), "kill-processes"));
    }

    private final String name;
    private final Process process;
    private final Path output;

    private ServerProcess(String name, Process process, Path output) {
        this.output = output;
        this.name = name;
        this.process = process;
    }

    /**
     * Starts a process.
     *
     * @param name identifies the process in error messages
     * @param output the file to which standard output and standard error are appended
     */
    public static ServerProcess start(String name, List<String> command, Path directory, Path output) {
        return start(name, command, Map.of(), directory, output);
    }

    /** Starts a process with additional environment variables. */
    public static ServerProcess start(
            String name, List<String> command, Map<String, String> environment, Path directory, Path output) {
        try {
            ProcessBuilder builder = new ProcessBuilder(command);
            builder.environment().putAll(environment);
            Process process = builder.directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                    .start();
            RUNNING.add(process);
            var unused = process.onExit().thenAccept(RUNNING::remove);
            return new ServerProcess(name, process, output);
        } catch (IOException e) {
            throw new UncheckedIOException(name + " cannot be started: " + e.getMessage(), e);
        }
    }

    public long pid() {
        return process.pid();
    }

    /** Returns the resident set size. Linux only. */
    public long residentBytes() {
        return Unchecked.get(() -> Files.readAllLines(Path.of("/proc/" + pid() + "/status"))).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .map(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no VmRSS of process " + pid()));
    }

    /** Returns true until the process has exited, even if it is paused. */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Throws {@link IllegalStateException} if the process has exited. */
    public void requireAlive() {
        exitCode().ifPresent(code -> {
            throw new IllegalStateException(name + " exited with code " + code + ": see " + output);
        });
    }

    public OptionalInt exitCode() {
        return process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
    }

    /** Sends SIGKILL and waits for the process to exit. */
    public void kill() {
        killAll(List.of(this));
    }

    /** Sends SIGKILL to all processes first, so that they crash at nearly the same time, then waits for them. */
    public static void killAll(Collection<ServerProcess> processes) {
        processes.forEach(each -> each.process.destroyForcibly());
        processes.forEach(ServerProcess::awaitExit);
    }

    /** Sends SIGTERM and waits for the process to exit. */
    public void stop() {
        process.destroy();
        awaitExit();
    }

    /** Sends SIGTERM, then SIGKILL if the process has not exited within the grace period. */
    void stop(Duration grace) {
        process.destroy();
        if (!exitsWithin(grace)) {
            kill();
        }
    }

    /** Sends SIGSTOP: the process stays alive but is unresponsive, as in a long pause of its machine. */
    public void pause() {
        signal("STOP");
    }

    /** Sends SIGCONT. */
    public void resume() {
        signal("CONT");
    }

    /** Sends a signal, such as {@code TERM}, without waiting for its effect. Does nothing if the process has exited. */
    public void signal(String signal) {
        try {
            // Uses the shell builtin, because the kill program may not be installed.
            SystemCommand.run(List.of("/bin/sh", "-c", "kill -s \"$0\" \"$1\"", signal, Long.toString(pid())));
        } catch (IllegalStateException e) {
            if (process.isAlive()) {
                throw new IllegalStateException("failed to send SIG" + signal + " to " + name, e);
            }
        }
    }

    /** Waits for the process to exit and returns its exit code. */
    public int awaitExit() {
        return awaitExit(EXIT_TIMEOUT);
    }

    int awaitExit(Duration timeout) {
        if (!exitsWithin(timeout)) {
            throw new IllegalStateException(name + " did not exit within " + timeout);
        }
        return process.exitValue();
    }

    private boolean exitsWithin(Duration timeout) {
        return Unchecked.get(() -> process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Kills the process if it is alive. */
    @Override
    public void close() {
        if (process.isAlive()) {
            kill();
        }
    }
}
