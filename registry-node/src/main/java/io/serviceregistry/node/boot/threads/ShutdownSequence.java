package io.serviceregistry.node.boot.threads;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs shutdown steps in order on a separate thread, each with its own timeout. If a step throws, the exception is logged and the next step
 * runs. If a step times out, the remaining steps are skipped.
 */
public final class ShutdownSequence {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownSequence.class);

    private final String name;
    private final List<Step> steps = new ArrayList<>();

    private record Step(String description, Duration timeout, Callable<@Nullable Void> action) {}

    /** The work of one shutdown step. */
    @FunctionalInterface
    public interface Action {
        void run() throws Exception;
    }

    /** Creates an empty sequence that will run on a thread with the given name. */
    public ShutdownSequence(String name) {
        this.name = name;
    }

    /** Appends a step. */
    public ShutdownSequence then(String description, Duration timeout, Action action) {
        steps.add(new Step(description, timeout, () -> {
            action.run();
            return null;
        }));
        return this;
    }

    /** Runs the steps. Returns a message that names the step that timed out, or empty if none did. */
    public Optional<String> run() throws InterruptedException {
        AtomicReference<@Nullable Thread> worker = new AtomicReference<>();
        ThreadFactory named = NodeThreads.named(name);
        ExecutorService thread = Executors.newSingleThreadExecutor(task -> {
            Thread created = named.newThread(task);
            worker.set(created);
            return created;
        });
        try {
            for (Step step : steps) {
                Future<@Nullable Void> result = thread.submit(step.action());
                try {
                    result.get(step.timeout().toNanos(), TimeUnit.NANOSECONDS);
                } catch (TimeoutException e) {
                    logStackTrace(step, worker.get());
                    return Optional.of(step.description() + " timed out after "
                            + step.timeout().toMillis() + " ms");
                } catch (ExecutionException e) {
                    LOG.warn("Error while {}", step.description(), e.getCause());
                }
            }
            return Optional.empty();
        } finally {
            thread.shutdownNow();
        }
    }

    /** Logs where the step is blocked. That is usually in a library, and a bug report needs the stack trace. */
    private static void logStackTrace(Step step, @Nullable Thread thread) {
        if (thread != null) {
            StringBuilder trace = new StringBuilder();
            for (StackTraceElement frame : thread.getStackTrace()) {
                trace.append("\n\tat ").append(frame);
            }
            LOG.warn("Timed out while {}:{}", step.description(), trace);
        }
    }
}
