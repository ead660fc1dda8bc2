package io.serviceregistry.cli.command.job;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Starts one job, and reports the signals that {@code registryctl} receives. Thread-safe. */
interface JobLauncher {
    /** Receives signals on a background thread. It may block, which delays later signals. */
    interface Listener {
        /** Reports a signal. {@code toGroup} is true if it was sent to the whole process group, as Ctrl-C is. */
        void received(JobSignal signal, boolean toGroup);
    }

    /** A job that was started, and may already have exited. */
    record StartedJob(long pid, CompletableFuture<Integer> exitCode) {}

    /** Starts to report signals, which then no longer end this process. Must be called once, before {@link #start}. */
    void listen(Listener listener);

    /**
     * Starts the job with the standard streams of this process. It inherits all environment variables except {@code LC_ALL}, and gets the
     * given ones in addition. Blocks until the job has a pid.
     *
     * @throws IOException if the program cannot be run
     */
    StartedJob start(List<String> command, Map<String, String> variables) throws IOException;
}
