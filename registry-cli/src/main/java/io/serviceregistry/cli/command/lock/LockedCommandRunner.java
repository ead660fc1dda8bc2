package io.serviceregistry.cli.command.lock;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.job.GuardedProcessTree;
import io.serviceregistry.cli.command.job.JobSignal;
import io.serviceregistry.cli.command.job.WrappedJob;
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

/**
 * Runs a child process under a lock, and forwards signals to it. The lock is released only after the child has exited. If the lock is lost,
 * the process tree gets SIGTERM at once, and SIGKILL when a tenth of the TTL is left.
 */
final class LockedCommandRunner {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final CliInvocationContext session;
    private final Duration ttl;

    LockedCommandRunner(CliInvocationContext session, Duration ttl) {
        this.session = session;
        this.ttl = ttl;
    }

    /** Acquires the lock, runs the command, and returns the exit code. */
    int run(Supplier<DistributedLock> acquire, List<String> command) throws IOException {
        session.terminal().neverBlock();
        WrappedJob job = WrappedJob.prepare(session, LockedCommandRunner::forward);
        try (DistributedLock lock = acquire.get();
                GuardedProcessTree processes = new GuardedProcessTree(session.terminal())) {
            extendDeadline(processes, lock); // this process may be paused right after the start
            requireHeld(lock);
            Map<String, String> variables =
                    Map.of("REGISTRY_LOCK_NAME", lock.name(), "REGISTRY_LOCK_TOKEN", Long.toString(lock.token()));
            return supervise(job, job.start(processes, command, variables), processes, lock);
        } catch (RegistryException e) {
            return job.findExitSignal().orElseThrow(() -> e).exitCode(); // a signal interrupts the wait
        }
    }

    private int supervise(
            WrappedJob job, CompletableFuture<Integer> exitCode, GuardedProcessTree processes, DistributedLock lock) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        lock.onLoss(() -> ended.complete(null));
        var unused = exitCode.thenRun(() -> ended.complete(null));
        while (!ended.isDone()) {
            extendDeadline(processes, lock);
            CompletableFuture.anyOf(ended)
                    .completeOnTimeout(null, ttl.toMillis() / 10, TimeUnit.MILLISECONDS)
                    .join();
        }
        boolean lost = !lock.isHeld();
        // A command that exits by itself may leave daemons behind on purpose. One that was stopped has left unfinished
        // work.
        if (lost || job.findExitSignal().isPresent() || exitCode.join() > JobSignal.EXIT_BASE) {
            String reason = lost ? "the lock was lost" : "the command was stopped by a signal";
            processes.terminate(reason);
            PollingDeadline.of(session.clock(), WrappedJob.STOP_TIMEOUT, POLL_INTERVAL)
                    .await(() -> {
                        extendDeadline(processes, lock);
                        return lock.session().remainingTtl().compareTo(ttl.dividedBy(10)) <= 0 || processes.isEmpty();
                    });
            processes.kill(reason + ", and they did not exit after SIGTERM");
        }
        processes.detach();
        if (lost) {
            requireHeld(lock);
        }
        return exitCode.join();
    }

    /** Makes the guard kill the tree shortly before the TTL ends, in case this process is paused by then. */
    private void extendDeadline(GuardedProcessTree processes, DistributedLock lock) {
        // If less time is left, this process is about to kill the tree itself, and knows the reason.
        Duration remaining = lock.session().remainingTtl();
        if (remaining.compareTo(ttl.dividedBy(10)) > 0) {
            processes.killAfter(remaining.minus(ttl.dividedBy(20)));
        }
    }

    private static void requireHeld(DistributedLock lock) {
        if (!lock.isHeld()) {
            throw new CliException(
                    CliExitCode.FENCED,
                    "LOCK_LOST",
                    "lost the lock " + lock.name() + ": its session was closed, or could not be renewed in time");
        }
    }

    private static void forward(GuardedProcessTree processes, JobSignal signal, boolean delivered) {
        if (delivered) {
            return;
        }
        if (signal == JobSignal.TERM || signal == JobSignal.INT) {
            processes.signalAll(signal); // a shell does not pass them on to the program that it waits for
        } else {
            processes.signalChild(signal);
        }
    }
}
