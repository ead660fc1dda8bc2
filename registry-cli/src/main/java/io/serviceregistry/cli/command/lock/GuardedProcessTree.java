package io.serviceregistry.cli.command.lock;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A child process and all processes that it starts. Thread-safe.
 *
 * <p>The child stays in this process group, so that it can use the terminal. Processes that have lost their parent are therefore found by a
 * variable in their environment, which works only on Linux. A guard process kills the tree if this JVM dies or is paused.
 */
final class GuardedProcessTree implements AutoCloseable {
    /** Reads lines of a timeout and the child's pid. Kills the tree at the timeout, or at EOF of the pipe that only this JVM holds open. */
    private static final String GUARD_SCRIPT = """
        trap '' HUP INT QUIT TERM TSTP
        seconds=86400 child=
        while read -r -t "$seconds" next pid; do
          [ "$next" != detach ] || exit 0
          child=$pid
          # Bash 3 has no fractional timeouts.
          ((BASH_VERSINFO[0] < 4)) || seconds=$next
        done
        end() {
          local descendant
          kill -STOP "$1" || return
          for descendant in $(pgrep -P "$1"); do end "$descendant"; done
          kill -KILL "$1"
        }
        [ -z "$child" ] || end "$child"
        for _ in 1 2 3; do
          for file in $(grep -lsF "$1" /proc/[0-9]*/environ); do kill -KILL "${file//[^0-9]/}"; done
        done
        """;

    /** Maximum number of rounds of SIGKILL. A process may start another between a scan and its signal. */
    private static final int MAX_KILL_ROUNDS = 10;

    /** The name of the environment variable. It is unique, so that nested locks do not overwrite each other's. */
    private final String marker =
            "REGISTRYCTL_TREE_" + UUID.randomUUID().toString().replace("-", "");

    private final Process guard;
    private final Set<ProcessHandle> members = new HashSet<>();
    private final Set<ProcessHandle> terminated = new HashSet<>();
    private @Nullable ProcessHandle child;

    GuardedProcessTree() throws IOException {
        guard = bash(GUARD_SCRIPT, Stream.of(marker));
    }

    synchronized Process start(ProcessBuilder builder) throws IOException {
        builder.environment().put(marker, "1");
        Process started = builder.start();
        child = started.toHandle();
        members.add(child);
        return started;
    }

    /** Makes the guard kill the tree after the given time, unless this method is called again before. */
    synchronized void killAfter(Duration time) {
        tellGuard(BigDecimal.valueOf(Math.max(1, time.toMillis()), 3) + " "
                + (child != null && child.isAlive() ? child.pid() : ""));
    }

    /** Lets the remaining processes outlive this object. */
    synchronized void detach() {
        tellGuard("detach");
    }

    /** Sends SIGTERM to each process that has not received it from this object yet. */
    synchronized void terminate() {
        scan().stream().filter(terminated::add).forEach(ProcessHandle::destroy);
    }

    synchronized void kill() {
        for (int round = 0; round < MAX_KILL_ROUNDS && !isEmpty(); round++) {
            members.forEach(ProcessHandle::destroyForcibly);
        }
    }

    synchronized void signalAll(String name) {
        signal(name, scan().stream());
    }

    synchronized void signalChild(String name) {
        signal(name, Stream.ofNullable(child).filter(ProcessHandle::isAlive));
    }

    synchronized boolean isEmpty() {
        return scan().isEmpty();
    }

    /** Ends the guard, which first kills the tree unless it is detached. */
    @Override
    public void close() {
        try {
            guard.getOutputStream().close();
        } catch (IOException e) {
            // The guard has already exited.
        }
        guard.onExit().completeOnTimeout(guard, 5, TimeUnit.SECONDS).join();
    }

    /** Returns the running processes. Remembers them, because a process without the variable cannot be found once its parent has exited. */
    private Set<ProcessHandle> scan() {
        ProcessHandle.allProcesses()
                .filter(process -> readProc(process, "environ").contains(marker))
                .forEach(members::add);
        members.removeIf(process -> !isRunning(process));
        List<ProcessHandle> roots = members.stream()
                .filter(process -> process.parent().filter(members::contains).isEmpty())
                .toList();
        roots.stream()
                .flatMap(ProcessHandle::descendants)
                .filter(GuardedProcessTree::isRunning)
                .forEach(members::add);
        return members;
    }

    /** Returns false also for a zombie, which Java reports as alive, and which a container without an init process never removes. */
    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && !readProc(process, "status").contains("\nState:\tZ");
    }

    /** Returns a file of a process in /proc, or an empty string if the process has exited or belongs to another user. */
    private static String readProc(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }

    private void tellGuard(String line) {
        try {
            guard.getOutputStream().write((line + '\n').getBytes(UTF_8));
            guard.getOutputStream().flush();
        } catch (IOException e) {
            // The guard has exited, after it has killed the tree.
        }
    }

    /** Sends a signal with bash's {@code kill}, because Java can send only SIGTERM and SIGKILL. */
    private static void signal(String name, Stream<ProcessHandle> processes) {
        try {
            bash(
                            "kill -s \"$@\"",
                            Stream.concat(Stream.of(name), processes.map(process -> Long.toString(process.pid()))))
                    .onExit()
                    .join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Process bash(String script, Stream<String> arguments) throws IOException {
        // Without --norc, bash reads .bashrc if it appears to be started by sshd.
        return new ProcessBuilder(
                        Stream.concat(Stream.of("bash", "--norc", "-c", script, "registryctl-lock"), arguments)
                                .toList())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }
}
