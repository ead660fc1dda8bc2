package io.serviceregistry.cli.command.lock;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.SignalHandlers;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.lock.DistributedLock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a child process under a lock, and forwards signals to it. The lock is released only after the child has exited. If the lock is lost,
 * the process tree gets SIGTERM at once, and SIGKILL when a tenth of the TTL is left.
 */
final class LockedCommandRunner {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10); // the usual grace period of container runtimes
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** A shell reports a process that a signal has ended as this number plus that of the signal. */
    private static final int SIGNAL_EXIT_BASE = 128;

    /** The signals that ask a process to exit, with their POSIX numbers. */
    private static final Map<String, Integer> EXIT_SIGNALS = Map.of("HUP", 1, "INT", 2, "TERM", 15);

    private final CliInvocationContext session;
    private final Duration ttl;
    private final Thread mainThread = Thread.currentThread();
    private @Nullable GuardedProcessTree tree; // guarded by this; null until the lock is acquired
    private volatile int exitSignal; // the number of the last signal in EXIT_SIGNALS, or 0

    LockedCommandRunner(CliInvocationContext session, Duration ttl) {
        this.session = session;
        this.ttl = ttl;
    }

    /** Acquires the lock, runs the command, and returns the exit code. */
    int run(Supplier<DistributedLock> acquire, List<String> command) throws IOException {
        Stream.concat(EXIT_SIGNALS.keySet().stream(), Stream.of("USR1"))
                .forEach(name -> SignalHandlers.handle(name, () -> onSignal(name)));
        try (DistributedLock lock = acquire.get();
                GuardedProcessTree processes = new GuardedProcessTree()) {
            Process child;
            synchronized (this) {
                if (exitSignal != 0) {
                    return SIGNAL_EXIT_BASE + exitSignal;
                }
                requireHeld(lock);
                extendDeadline(processes, lock); // this process may be paused right after the start
                child = start(processes, command, lock);
                tree = processes;
            }
            return supervise(child, processes, lock);
        } catch (RegistryException e) {
            if (exitSignal == 0) {
                throw e;
            }
            return SIGNAL_EXIT_BASE + exitSignal; // the signal has interrupted the wait
        }
    }

    private Process start(GuardedProcessTree processes, List<String> command, DistributedLock lock) {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        Map<String, String> environment = builder.environment();
        environment.remove("LC_ALL"); // the launcher may have set it for this JVM only
        session.locale().ifPresent(locale -> environment.put("LC_ALL", locale));
        environment.put("REGISTRY_LOCK_NAME", lock.name());
        environment.put("REGISTRY_LOCK_TOKEN", Long.toString(lock.token()));
        try {
            return processes.start(builder);
        } catch (IOException e) {
            throw new CliException(CliExitCode.FAILED, "COMMAND_NOT_STARTED", String.valueOf(e.getMessage()));
        }
    }

    private int supervise(Process child, GuardedProcessTree processes, DistributedLock lock) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        lock.onLoss(() -> ended.complete(null));
        var unused = child.onExit().thenRun(() -> ended.complete(null));
        while (!ended.isDone()) {
            extendDeadline(processes, lock);
            CompletableFuture.anyOf(ended)
                    .completeOnTimeout(null, ttl.toMillis() / 10, TimeUnit.MILLISECONDS)
                    .join();
        }
        boolean lost = !lock.isHeld();
        // A command that exits by itself may leave daemons behind on purpose. One that was stopped has left unfinished
        // work.
        if (lost || exitSignal != 0 || child.exitValue() > SIGNAL_EXIT_BASE) {
            processes.terminate();
            PollingDeadline.of(session.clock(), STOP_TIMEOUT, POLL_INTERVAL).await(() -> {
                extendDeadline(processes, lock);
                return lock.session().remainingTtl().compareTo(ttl.dividedBy(10)) <= 0 || processes.isEmpty();
            });
            processes.kill();
        }
        if (lost) {
            requireHeld(lock);
        }
        processes.detach();
        return child.exitValue();
    }

    /** Makes the guard kill the tree shortly before the TTL ends, in case this process is paused by then. */
    private void extendDeadline(GuardedProcessTree processes, DistributedLock lock) {
        processes.killAfter(lock.session().remainingTtl().minus(ttl.dividedBy(20)));
    }

    private static void requireHeld(DistributedLock lock) {
        if (!lock.isHeld()) {
            throw new CliException(
                    CliExitCode.FENCED,
                    "LOCK_LOST",
                    "lost the lock " + lock.name() + ": its session was closed, or could not be renewed in time");
        }
    }

    private synchronized void onSignal(String name) {
        exitSignal = EXIT_SIGNALS.getOrDefault(name, exitSignal);
        if (tree == null) {
            if (exitSignal != 0) {
                mainThread.interrupt();
            }
        } else if (name.equals("TERM")) {
            tree.terminate();
        } else if (!name.equals("INT")) {
            tree.signalChild(name);
        } else if (!Boolean.getBoolean("registryctl.error-tty")) {
            tree.signalAll(name); // a terminal has already sent its SIGINT to all of them
        }
    }
}
