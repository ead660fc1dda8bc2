package io.serviceregistry.cli.command.job;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Connects the signals of {@code registryctl} to a job. Until the job starts, a signal that requests an exit interrupts the thread that
 * created this object. Afterwards, signals go to a {@link SignalPolicy}. Only the creating thread may call {@link #start}.
 */
public final class WrappedJob {
    /** Time between SIGTERM and SIGKILL: the usual grace period of container runtimes. */
    public static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    /** Decides what a signal does to a running job. Called on a background thread, for one signal at a time. */
    public interface SignalPolicy {
        /** Handles a signal. If {@code delivered} is true, the job has already received it from its sender. */
        void handle(GuardedProcessTree processes, JobSignal signal, boolean delivered);
    }

    private final CliInvocationContext session;
    private final JobLauncher launcher;
    private final SignalPolicy policy;
    private final Thread owner = Thread.currentThread();
    private @Nullable GuardedProcessTree tree; // guarded by this; null until the job starts
    private @Nullable JobSignal exitSignal; // guarded by this

    private WrappedJob(CliInvocationContext session, JobLauncher launcher, SignalPolicy policy) {
        this.session = session;
        this.launcher = launcher;
        this.policy = policy;
    }

    /** Takes over the signals of this process. */
    public static WrappedJob prepare(CliInvocationContext session, SignalPolicy policy) throws IOException {
        String wrapper = System.getProperty("registryctl.wrapper");
        JobLauncher launcher = wrapper == null ? new JvmJobLauncher() : new ShellJobLauncher(wrapper, session.clock());
        WrappedJob job = new WrappedJob(session, launcher, policy);
        launcher.listen(job::onSignal);
        return job;
    }

    /** Returns the first signal that has requested an exit. Clears the interrupt that it caused, so that the caller can clean up. */
    public synchronized Optional<JobSignal> findExitSignal() {
        if (exitSignal != null) {
            Thread.interrupted();
        }
        return Optional.ofNullable(exitSignal);
    }

    /** Starts the job as the root of {@code processes}, and returns its exit code. Starts nothing if a signal has requested an exit. */
    public synchronized CompletableFuture<Integer> start(
            GuardedProcessTree processes, List<String> command, Map<String, String> variables) {
        Optional<JobSignal> cancelled = findExitSignal();
        if (cancelled.isPresent()) {
            return CompletableFuture.completedFuture(cancelled.get().exitCode());
        }
        Map<String, String> all = new HashMap<>(variables);
        session.locale()
                .ifPresent(locale -> all.put("LC_ALL", locale)); // the launcher may have changed it for this JVM
        all.put(processes.marker(), "1");
        try {
            JobLauncher.StartedJob started = launcher.start(command, all);
            processes.adopt(started.pid());
            tree = processes;
            return started.exitCode();
        } catch (IOException e) {
            throw new CliException(CliExitCode.FAILED, "COMMAND_NOT_STARTED", String.valueOf(e.getMessage()));
        }
    }

    private synchronized void onSignal(JobSignal signal, boolean toGroup) {
        if (signal.requestsExit() && exitSignal == null) {
            exitSignal = signal;
            if (tree == null) {
                owner.interrupt();
            }
        }
        if (tree == null) {
            return;
        }
        if (signal == JobSignal.KILL) {
            tree.kill("registryctl was killed");
            return;
        }
        if (toGroup && signal == JobSignal.TERM) {
            tree.markGroupTerminated();
        }
        policy.handle(tree, signal, toGroup && !tree.hasChildLeftGroup());
    }
}
