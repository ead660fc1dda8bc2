package io.serviceregistry.cli.kubernetes.exporter;

import io.serviceregistry.cli.kubernetes.api.KubeStatusException;
import io.serviceregistry.cli.kubernetes.model.KubeName;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a write that hangs, as in an admission webhook, from delaying those of other Services. Such a write continues in the background,
 * and counts as rejected: the watch reports its result, or the reconciler retries it. Not thread-safe.
 */
final class SlowWriteIsolator {
    /** Each occupies a thread and a connection. At the limit, the caller waits for every further write. */
    static final int MAX_BACKGROUND_WRITES = 64;

    static final Duration DEFAULT_WAIT = Duration.ofSeconds(2);

    /** Shortens the wait in a namespace that already has a hanging write, because webhooks usually apply to whole namespaces. */
    private static final int SUSPECT_WAIT_DIVISOR = 10;

    private static final String SLOW = "the API server is slow to respond, possibly because of an admission webhook";

    /** Thrown if a write was not confirmed, while the writes of other Services may still succeed. */
    static final class UnconfirmedWriteException extends Exception {
        private static final long serialVersionUID = 1L;

        UnconfirmedWriteException(String reason, @Nullable Throwable cause) {
            super(reason, cause);
        }
    }

    private final Executor executor;
    private final Duration wait;
    private final Map<KubeName, FutureTask<?>> background = new HashMap<>();

    SlowWriteIsolator(Executor executor, Duration wait) {
        this.executor = executor;
        this.wait = wait;
    }

    /**
     * Runs a write, unless an earlier one of the Service is still running, which it could overtake.
     *
     * @throws IOException if the API server is unavailable
     */
    <T> T run(KubeName service, Callable<T> write) throws IOException, UnconfirmedWriteException {
        background.values().removeIf(FutureTask::isDone);
        if (background.containsKey(service)) {
            throw new UnconfirmedWriteException(SLOW, null);
        }
        boolean suspect =
                background.keySet().stream().anyMatch(other -> other.namespace().equals(service.namespace()));
        FutureTask<T> task = new FutureTask<>(write);
        executor.execute(task);
        try {
            return background.size() >= MAX_BACKGROUND_WRITES
                    ? task.get()
                    : task.get(wait.toNanos() / (suspect ? SUSPECT_WAIT_DIVISOR : 1), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            background.put(service, task);
            throw new UnconfirmedWriteException(SLOW, e);
        } catch (InterruptedException e) {
            task.cancel(true);
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof KubeStatusException status && status.concernsOneObject()) {
                throw new UnconfirmedWriteException(String.valueOf(status.getMessage()), e);
            }
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException("a write of Service " + service + " failed", e);
        }
    }
}
