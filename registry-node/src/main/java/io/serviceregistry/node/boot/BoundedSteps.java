package io.serviceregistry.node.boot;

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
final class BoundedSteps {
    private static final Logger LOG = LoggerFactory.getLogger(BoundedSteps.class);

    private final String name;
    private final List<Step> steps = new ArrayList<>();

    private record Step(String what, Duration bound, Callable<@Nullable Void> body) {}

    /** The work of one shutdown step. */
    @FunctionalInterface
    interface Body {
        void run() throws Exception;
    }

    /** Creates an empty sequence that will run on a thread with the given name. */
    BoundedSteps(String name) {
        this.name = name;
    }

    /** Appends a step. */
    BoundedSteps then(String what, Duration bound, Body body) {
        steps.add(new Step(what, bound, () -> {
            body.run();
            return null;
        }));
        return this;
    }

    /** Runs the steps. Returns a message that names the step that timed out, or empty if none did. */
    Optional<String> run() throws InterruptedException {
        AtomicReference<@Nullable Thread> takes = new AtomicReference<>();
        ThreadFactory named = NodeThreads.named(name);
        ExecutorService thread = Executors.newSingleThreadExecutor(task -> {
            Thread created = named.newThread(task);
            takes.set(created);
            return created;
        });
        try {
            for (Step step : steps) {
                Future<@Nullable Void> taken = thread.submit(step.body());
                try {
                    taken.get(step.bound().toNanos(), TimeUnit.NANOSECONDS);
                } catch (TimeoutException e) {
                    tellWhere(step, takes.get());
                    return Optional.of(
                            step.what() + " timed out after " + step.bound().toMillis() + " ms");
                } catch (ExecutionException e) {
                    LOG.warn("Error while {}", step.what(), e.getCause());
                }
            }
            return Optional.empty();
        } finally {
            thread.shutdownNow();
        }
    }

    /** Logs where the step is blocked. That is usually in a library, and a bug report needs the stack trace. */
    private static void tellWhere(Step step, @Nullable Thread thread) {
        if (thread != null) {
            StringBuilder where = new StringBuilder();
            for (StackTraceElement frame : thread.getStackTrace()) {
                where.append("\n\tat ").append(frame);
            }
            LOG.warn("Timed out while {}:{}", step.what(), where);
        }
    }
}
