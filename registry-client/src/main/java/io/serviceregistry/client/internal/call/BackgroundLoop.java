package io.serviceregistry.client.internal.call;

import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a blocking step, such as a long poll, on its own thread until it is stopped, and backs off after failures. The step may call the
 * application's listener: a slow listener then delays only its own loop. Thread-safe.
 */
public final class BackgroundLoop {
    private static final ClientLog log = ClientLog.of(BackgroundLoop.class);
    private static final Duration EXIT_CHECK_INTERVAL = Duration.ofMillis(100);

    /** Creates the loops of one client, and stops them when the client is closed. */
    public static final class Group {
        private final Executor threads;
        private final Backoff backoff;
        private final Set<BackgroundLoop> running = ConcurrentHashMap.newKeySet();
        private volatile boolean stopped;

        /** Creates a group. Each running loop occupies one thread of {@code threads}. */
        public Group(Executor threads, Backoff backoff) {
            this.threads = threads;
            this.backoff = backoff;
        }

        /** Returns a loop that is not yet started. The description appears in log messages. */
        public BackgroundLoop newLoop(String description) {
            return new BackgroundLoop(this, description);
        }

        /** Stops all loops. The future completes when their steps have returned. */
        public CompletableFuture<Void> stopAll() {
            stopped = true;
            return CompletableFuture.allOf(
                    running.stream().map(BackgroundLoop::stop).toArray(CompletableFuture<?>[]::new));
        }
    }

    private final Group group;
    private final String description;
    private final CompletableFuture<Void> stopRequested = new CompletableFuture<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private volatile @Nullable Thread thread;

    private BackgroundLoop(Group group, String description) {
        this.group = group;
        this.description = description;
    }

    /** Starts to repeat {@code step}, which must return soon after {@link #stopRequested} completes. */
    public void start(Runnable step, Consumer<RegistryException> onFailure) {
        group.threads.execute(() -> {
            thread = Thread.currentThread();
            group.running.add(this);
            try {
                repeat(step, onFailure);
            } finally {
                group.running.remove(this);
                thread = null;
                finished.complete(null);
            }
        });
    }

    /** Returns a future that completes when the loop is to stop. */
    public CompletableFuture<Void> stopRequested() {
        return stopRequested;
    }

    /** Runs a listener of the application, and logs any exception. Returns false if it threw. */
    public boolean notifyListener(Runnable listener) {
        try {
            listener.run();
            return true;
        } catch (RuntimeException | Error e) {
            log.error("The listener of {} threw an exception", description, e);
            return false;
        } finally {
            Thread.interrupted(); // an interrupt status left by the listener would fail all further calls
        }
    }

    /** Stops the loop and waits for its step to return, unless the step calls this method or exits the JVM, or the caller is interrupted. */
    public void close() {
        CompletableFuture<Void> stopped = stop();
        Thread caller = Thread.currentThread();
        while (!stopped.isDone() && !caller.equals(thread) && !caller.isInterrupted() && !isExiting()) {
            BlockingCalls.await(stopped, EXIT_CHECK_INTERVAL);
        }
    }

    /** Returns true if a listener has called {@link System#exit}. That call waits for the shutdown hooks, so they must not wait for it. */
    private boolean isExiting() {
        return Stream.ofNullable(thread)
                .flatMap(running -> Stream.of(running.getStackTrace()))
                .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit"));
    }

    private CompletableFuture<Void> stop() {
        stopRequested.complete(null);
        return finished;
    }

    private boolean isStopping() {
        return stopRequested.isDone() || group.stopped;
    }

    private void repeat(Runnable step, Consumer<RegistryException> onFailure) {
        int failures = 0;
        while (!isStopping()) {
            try {
                step.run();
                failures = 0;
            } catch (RuntimeException | Error e) {
                if (isStopping()) {
                    return;
                }
                if (++failures == 1) {
                    log.warn("Retrying {} after an error: {}", description, e.toString());
                }
                if (e instanceof RegistryException error) {
                    notifyListener(() -> onFailure.accept(error));
                }
                Thread.interrupted(); // only stop() ends the loop
                BlockingCalls.await(stopRequested, Duration.ofNanos(group.backoff.slowDelayNanos(failures)));
            }
        }
    }
}
