package io.serviceregistry.cli.command.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.cli.output.Terminal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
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
public final class GuardedProcessTree implements AutoCloseable {
    /**
     * Reads lines of a time slice and the child's pid. Kills the tree if no line arrives for {@link #GUARD_SLICES} slices, or at EOF of the
     * pipe that only this JVM holds open. Lines start with spaces, because a read that times out can drop a character.
     */
    private static final String GUARD_SCRIPT = """
        trap '' HUP INT QUIT TERM USR1 USR2 ALRM PIPE TSTP TTIN TTOU
        exec 3>&2 2>/dev/null
        slice=99999999 silent=0 child= killed= reason='registryctl was paused, and its lock is about to expire'
        while ((silent < $2)); do
          if read -r -t "$slice" -n 1 && read -r next child; then
            [ "$next" != detach ] || exit 0
            silent=0
            # Bash 3 has no fractional timeouts.
            ((BASH_VERSINFO[0] < 4)) || slice=$next
          elif (($? > 128)); then
            ((silent += 1))
          else
            reason='registryctl ended unexpectedly'
            break
          fi
        done
        end() {
          local descendant
          kill -STOP "$1" || return
          for descendant in $(pgrep -P "$1"); do end "$descendant"; done
          kill -KILL "$1" && killed=1
        }
        [ -z "$child" ] || end "$child"
        for _ in 1 2 3; do
          for file in $(grep -lsF "$1" /proc/[0-9]*/environ); do kill -KILL "${file//[^0-9]/}" && killed=1; done
        done
        [ -z "$killed" ] || echo "registryctl: sent SIGKILL to the command's processes: $reason" >&3
        """;

    /** Number of reads that the guard's timeout is divided into. In bash 5.2, a step of the wall clock can end one of them early. */
    private static final int GUARD_SLICES = 4;

    /** Maximum number of rounds of SIGKILL. A process may start another between a scan and its signal. */
    private static final int MAX_KILL_ROUNDS = 10;

    /** The name of the environment variable. It is unique, so that nested locks do not overwrite each other's. */
    private final String marker =
            "REGISTRYCTL_TREE_" + UUID.randomUUID().toString().replace("-", "");

    private final Terminal terminal;
    private final Process guard;
    private final Set<ProcessHandle> members = new LinkedHashSet<>();
    private final Set<ProcessHandle> terminated = new HashSet<>();
    private @Nullable ProcessHandle child;
    private Duration guardTimeout = Duration.ofDays(3_650); // no deadline

    /** Starts the guard. The reason of each kill is printed to {@code terminal}. */
    public GuardedProcessTree(Terminal terminal) throws IOException {
        this.terminal = terminal;
        guard = bash(GUARD_SCRIPT, Stream.of(marker, Integer.toString(GUARD_SLICES)));
    }

    /** Returns the name of the environment variable that the child must have. */
    String marker() {
        return marker;
    }

    synchronized void adopt(long pid) {
        child = ProcessHandle.of(pid).orElse(null);
        if (child != null) {
            members.add(child);
        }
        updateGuard();
    }

    /** Returns true if signals to this process group miss the child, as they do under setsid(1) and timeout(1). */
    synchronized boolean hasChildLeftGroup() {
        return child != null && !isInOwnGroup(child) && child.isAlive();
    }

    /** Records that this process group has received SIGTERM from another sender. */
    synchronized void markGroupTerminated() {
        scan().stream().filter(GuardedProcessTree::isInOwnGroup).forEach(terminated::add);
    }

    /** Makes the guard kill the tree after the given time, unless this method is called again before. */
    public synchronized void killAfter(Duration time) {
        guardTimeout = time;
        updateGuard();
    }

    /** Lets the remaining processes outlive this object. */
    public synchronized void detach() {
        tellGuard("detach");
    }

    /** Sends SIGTERM to each process that has not received it yet, and prints the reason if there was one. */
    public synchronized void terminate(String reason) {
        List<ProcessHandle> remaining = scan().stream().filter(terminated::add).toList();
        remaining.forEach(ProcessHandle::destroy);
        if (!remaining.isEmpty()) {
            report(JobSignal.TERM, reason);
        }
    }

    /** Sends SIGKILL to all processes, and prints the reason if there was one. */
    public synchronized void kill(String reason) {
        int rounds = 0;
        for (; rounds < MAX_KILL_ROUNDS && !isEmpty(); rounds++) {
            members.forEach(ProcessHandle::destroyForcibly);
        }
        if (rounds > 0) {
            report(JobSignal.KILL, reason);
        }
    }

    public synchronized void signalAll(JobSignal signal) {
        signal(signal, scan().stream());
        if (signal == JobSignal.TERM) {
            terminated.addAll(members);
        }
    }

    public synchronized void signalChild(JobSignal signal) {
        signal(signal, Stream.ofNullable(child).filter(ProcessHandle::isAlive));
    }

    public synchronized boolean isEmpty() {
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

    private static boolean isInOwnGroup(ProcessHandle process) {
        return processGroup(process).equals(processGroup(ProcessHandle.current()));
    }

    /** Returns the id of the process group, or an empty string if it is unknown. */
    private static String processGroup(ProcessHandle process) {
        String stat = readProc(process, "stat");
        return stat.isEmpty() ? "" : stat.substring(stat.lastIndexOf(')')).split(" ", 5)[3];
    }

    private void report(JobSignal signal, String reason) {
        terminal.notice("registryctl: sent SIG" + signal + " to the command's processes: " + reason);
    }

    private void updateGuard() {
        tellGuard(BigDecimal.valueOf(Math.max(1, guardTimeout.toMillis() / GUARD_SLICES), 3) + " "
                + (child != null && child.isAlive() ? child.pid() : ""));
    }

    private void tellGuard(String line) {
        try {
            guard.getOutputStream().write(("    " + line + '\n').getBytes(UTF_8));
            guard.getOutputStream().flush();
        } catch (IOException e) {
            // The guard has exited, after it has killed the tree.
        }
    }

    /** Sends a signal. Uses bash's {@code kill}, because Java can send only SIGTERM and SIGKILL. */
    private static void signal(JobSignal signal, Stream<ProcessHandle> processes) {
        if (signal == JobSignal.TERM) {
            processes.forEach(ProcessHandle::destroy);
            return;
        }
        try {
            bash(
                            "kill -s \"$@\" 2>/dev/null",
                            Stream.concat(
                                    Stream.of(signal.name()), processes.map(process -> Long.toString(process.pid()))))
                    .onExit()
                    .join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Process bash(String script, Stream<String> arguments) throws IOException {
        // Without --norc, bash reads .bashrc if it appears to be started by sshd. The script is not on the command
        // line, where a pattern for the processes of registryctl would match it.
        ProcessBuilder builder = new ProcessBuilder("bash", "--norc", "-c", "eval \"$SCRIPT\"", "watchdog");
        builder.command().addAll(arguments.toList());
        builder.environment().put("SCRIPT", script);
        builder.environment().put("LC_ALL", "C");
        builder.environment().remove("SHELLOPTS");
        return builder.redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
