package io.serviceregistry.node.boot.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that an exception from a scheduled task is reported as a fatal error, although the JDK only stores it in a future. */
class FailFastSchedulerTest {
    private final List<String> faults = new ArrayList<>();
    private final FailFastScheduler scheduler = new FailFastScheduler(
            "n1-timer",
            NodeThreads.named("n1-timer"),
            (kind, what, cause) -> faults.add(kind + ": " + what + ": " + cause));

    @AfterEach
    void shutDown() {
        scheduler.shutdownNow();
    }

    @Test
    void reportsAnExceptionAsFatal() {
        scheduler.afterExecute(
                done(() -> {
                    throw new IllegalStateException("boom");
                }),
                null);
        assertThat(faults)
                .containsExactly("BROKEN_INVARIANT: a task failed on thread n1-timer:"
                        + " java.lang.IllegalStateException: boom");
    }

    @Test
    void reportsAnOutOfMemoryErrorAsFatal() {
        scheduler.afterExecute(
                done(() -> {
                    throw new OutOfMemoryError("Java heap space");
                }),
                null);
        assertThat(faults).singleElement().asString().endsWith("java.lang.OutOfMemoryError: Java heap space");
    }

    @Test
    void ignoresSuccessfulPendingAndCancelledTasks() {
        scheduler.afterExecute(done(() -> {}), null);
        scheduler.afterExecute(new FutureTask<>(() -> {}, null), null);
        FutureTask<Void> cancelled = new FutureTask<>(() -> {}, null);
        cancelled.cancel(false);
        scheduler.afterExecute(cancelled, null);
        assertThat(faults).isEmpty();
    }

    @Test
    void ignoresRejectedExecutionDuringShutdown() {
        Runnable rejected = done(() -> {
            throw new RejectedExecutionException("closed");
        });
        scheduler.shutdownNow();
        scheduler.afterExecute(rejected, null);
        assertThat(faults).isEmpty();
    }

    private static FutureTask<Void> done(Runnable body) {
        FutureTask<Void> task = new FutureTask<>(body, null);
        task.run();
        return task;
    }
}
