package io.serviceregistry.client.internal.call;

import io.serviceregistry.client.CallObserver;
import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegistryException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes unary calls, retrying each on a different node until it succeeds, fails permanently or reaches its deadline.
 *
 * <p>Thread-safe and non-blocking. Futures complete on the transport's threads or on {@code executor}, never on the scheduler's thread, so
 * application callbacks cannot delay the client's own tasks.
 */
public final class Caller implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Caller.class);

    private final NodeTransport transport;
    private final NodeSelector selector;
    private final Scheduler scheduler;
    private final Executor executor;
    private final Backoff backoff;
    private final RetryBudget budget;
    private final RegistryTime registryTime;
    private final Set<Attempts<?, ?>> inFlight = ConcurrentHashMap.newKeySet();
    private final CallCounts counts = new CallCounts();
    private final List<CallObserver> observers = new CopyOnWriteArrayList<>();
    private volatile @Nullable RegistryException trouble;
    private volatile boolean closed;

    public Caller(
            NodeTransport transport,
            NodeSelector selector,
            Scheduler scheduler,
            Executor executor,
            Backoff backoff,
            RegistryTime registryTime) {
        this.transport = transport;
        this.selector = selector;
        this.scheduler = scheduler;
        this.executor = executor;
        this.backoff = backoff;
        this.budget = new RetryBudget(scheduler.nowNanos());
        this.registryTime = registryTime;
    }

    /** Executes a call. The future fails with a {@link RegistryException}. */
    <Q, R> CompletableFuture<R> call(Call<Q, R> call, CallLimits limits) {
        CallCounts.OfMethod counted = counts.of(call.name());
        long begunNanos = scheduler.nowNanos();
        Attempts<Q, R> attempts = new Attempts<>(this, call, limits, counted);
        inFlight.add(attempts);
        // Return the dependent future, so that the counters are updated before the caller sees the result.
        CompletableFuture<R> result = attempts.result().whenComplete((answer, error) -> {
            inFlight.remove(attempts);
            RegistryException failure = asFailure(error);
            counted.ended(failure);
            for (CallObserver observer : observers) {
                tell(observer, call.name(), failure, begunNanos);
            }
        });
        if (closed) {
            attempts.abandon();
        } else {
            budget.called();
            attempts.attempt();
        }
        return result;
    }

    public CallCounts counts() {
        return counts;
    }

    /** Returns the failure of the most recent attempt of any call, or empty if that attempt got a definitive response. */
    Optional<RegistryException> trouble() {
        return Optional.ofNullable(trouble);
    }

    void met(@Nullable RegistryException failure) {
        trouble = failure;
    }

    /** Adds an observer that is notified of every completed call. */
    public void observe(CallObserver observer) {
        observers.add(observer);
    }

    public void forget(CallObserver observer) {
        observers.remove(observer);
    }

    /** Fails all calls in flight and rejects new ones. */
    @Override
    public void close() {
        closed = true;
        for (Attempts<?, ?> attempts : inFlight) {
            attempts.abandon();
        }
    }

    boolean isClosed() {
        return closed;
    }

    NodeTransport transport() {
        return transport;
    }

    NodeSelector selector() {
        return selector;
    }

    RegistryTime registryTime() {
        return registryTime;
    }

    RetryBudget budget() {
        return budget;
    }

    Backoff backoff() {
        return backoff;
    }

    long nowNanos() {
        return scheduler.nowNanos();
    }

    void retryAfter(long delayNanos, Runnable attempt) {
        scheduler.schedule(delayNanos, () -> {
            try {
                executor.execute(attempt);
            } catch (RuntimeException | Error e) {
                log.warn("Failed to get a thread to retry a call; trying again later: {}", e.toString());
                retryAfter(EndlessLoop.PAUSE_NANOS, attempt); // the scheduler drops this task if the client is closed
            }
        });
    }

    private void tell(CallObserver observer, String method, @Nullable RegistryException failure, long begunNanos) {
        try {
            observer.ended(method, failure, Duration.ofNanos(scheduler.nowNanos() - begunNanos));
        } catch (RuntimeException e) {
            log.error("A call observer threw an exception", e); // an observer's bug must not fail the call
        }
    }

    private static @Nullable RegistryException asFailure(@Nullable Throwable error) {
        if (error == null) {
            return null;
        }
        return error instanceof RegistryException known ? known : StatusMapper.defect(error);
    }

    static RegistryException abandoned(String context, boolean maybeApplied) {
        Outcome outcome = maybeApplied ? Outcome.INDETERMINATE : Outcome.NOT_APPLIED;
        ErrorDetails details = new ErrorDetails(ErrorReason.CANCELLED, outcome, false, Map.of());
        return StatusMapper.exception(details, context + ": the client was closed", null);
    }
}
