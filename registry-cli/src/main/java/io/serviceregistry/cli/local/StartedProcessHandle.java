package io.serviceregistry.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A live process that registryctl started. Signals to local nodes are sent only through this class.
 *
 * <p>A process is accepted only if its pid and start time match the pid file, and its command line, if visible, contains the expected
 * argument. An unrelated process that reuses the pid is therefore never signalled.
 */
final class StartedProcessHandle {
    /** Allowed difference in a process's start time. The OS derives it from the wall clock, which may be adjusted between two reads. */
    private static final Duration START_TOLERANCE = Duration.ofSeconds(2);

    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(5);

    private final ProcessHandle handle;

    private StartedProcessHandle(ProcessHandle handle) {
        this.handle = handle;
    }

    /** Returns the process in the pid file, or empty if it has exited or the pid now belongs to another process. */
    static Optional<StartedProcessHandle> find(Path pidFile, String markerArgument) {
        return PidFile.read(pidFile)
                .flatMap(file -> ProcessHandle.of(file.pid()).filter(handle -> matches(handle, file, markerArgument)))
                .filter(handle -> isAlive(handle.pid()))
                .map(StartedProcessHandle::new);
    }

    long pid() {
        return handle.pid();
    }

    boolean isPaused() {
        return state(handle.pid()) == 'T';
    }

    /** Sends SIGTERM to request a graceful shutdown. */
    void terminate() {
        handle.destroy();
    }

    /** Sends SIGKILL, which simulates a crash. */
    void kill() {
        handle.destroyForcibly();
    }

    /** Sends SIGSTOP, which simulates a long machine pause. */
    void pause() {
        signal("STOP");
    }

    void resume() {
        signal("CONT");
    }

    private static boolean matches(ProcessHandle handle, PidFile file, String markerArgument) {
        ProcessHandle.Info seen = handle.info();
        boolean sameStart = file.ticks().isEmpty()
                ? seen.startInstant()
                        .filter(start ->
                                Duration.between(file.started(), start).abs().compareTo(START_TOLERANCE) <= 0)
                        .isPresent()
                : file.ticks().equals(PidFile.ticksOf(handle.pid()));
        if (!sameStart) {
            return false;
        }
        Optional<List<String>> arguments = seen.arguments().map(Arrays::asList);
        return arguments.isEmpty() || arguments.get().contains(markerArgument);
    }

    /** Returns false if the process has exited, including a zombie process that still has a pid. */
    private static boolean isAlive(long pid) {
        char state = state(pid);
        return state != 'Z' && state != 'X' && state != '?';
    }

    /** Returns the process state letter as shown by {@code ps}, or '?' if the process does not exist. */
    private static char state(long pid) {
        Path stat = Path.of("/proc", Long.toString(pid), "stat");
        try {
            if (Files.isDirectory(Path.of("/proc/self"))) {
                String line = Files.readString(stat);
                return line.charAt(line.lastIndexOf(')') + 2); // the command name may contain ')'
            }
            String shown = run(List.of("ps", "-o", "stat=", "-p", Long.toString(pid)), COMMAND_TIMEOUT);
            return shown.isEmpty() ? '?' : shown.charAt(0);
        } catch (IOException e) {
            return '?';
        }
    }

    private void signal(String name) {
        try {
            // Use the shell's built-in kill, because the kill program may not be installed.
            run(List.of("/bin/sh", "-c", "kill -s \"$0\" \"$1\"", name, Long.toString(pid())), COMMAND_TIMEOUT);
        } catch (IOException e) {
            if (!isAlive(pid())) {
                return; // the process has exited in the meantime
            }
            throw new LocalClusterException("cannot send SIG" + name + " to process " + pid() + ": " + e.getMessage());
        }
    }

    /** Runs a command and returns its output, which is read only after the exit and so must fit into the pipe buffer. */
    static String run(List<String> command, Duration timeout) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {

            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                throw new IOException(command.get(0) + " timed out");
            }
            String output = new String(process.getInputStream().readAllBytes()).trim();
            if (process.exitValue() != 0) {
                throw new IOException(output);
            }
            return output;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
