package io.serviceregistry.client.internal.call;

import io.serviceregistry.client.CallObserver;
import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.client.internal.concurrent.RecoveringScheduler;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Executes unary calls, retrying each on a different node until it succeeds, fails permanently or reaches its deadline.
 *
 * <p>Thread-safe and non-blocking. Futures complete on the transport's threads or on {@code executor}, never on the scheduler's thread, so
 * application callbacks cannot delay the client's own tasks.
 */
public final class CallExecutor implements AutoCloseable {

    private static final ClientLog log = ClientLog.of(CallExecutor.class);

    /** Minimum delay of a check for timeouts, which visits every call in flight. */
    private static final long MIN_CHECK_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    final NodeTransport transport;
    final ConnectionGate gate;
    final NodeSelector selector;
    private final SerialScheduler scheduler;
    private final Executor executor;
    final Backoff backoff;
    final RetryBudget budget;
    final WriteRate writes;
    final AttemptTimeouts timeouts;
    private final AtomicReference<@Nullable Long> nextCheckNanos = new AtomicReference<>();
    final RegistryTimeTracker registryTime;
    private final Set<RetryingCall<?, ?>> inFlight = ConcurrentHashMap.newKeySet();
    private final RpcCounters counts;
    private final List<CallObserver> observers;
    private volatile @Nullable RegistryException lastFailure;
    private volatile boolean closed;

    public CallExecutor(
            NodeTransport transport,
            NodeSelector selector,
            SerialScheduler scheduler,
            Executor executor,
            Backoff backoff,
            RegistryTimeTracker registryTime) {
        this(
                transport,
                ConnectionGate.OPEN,
                selector,
                scheduler,
                executor,
                backoff,
                registryTime,
                new RpcCounters(),
                new CopyOnWriteArrayList<>());
    }

    /** Creates an executor whose counters and thread-safe list of observers may be shared with the executors of other clusters. */
    public CallExecutor(
            NodeTransport transport,
            ConnectionGate gate,
            NodeSelector selector,
            SerialScheduler scheduler,
            Executor executor,
            Backoff backoff,
            RegistryTimeTracker registryTime,
            RpcCounters counts,
            List<CallObserver> observers) {
        this.counts = counts;
        this.observers = observers;
        this.transport = transport;
        this.gate = gate;
        this.selector = selector;
        this.scheduler = scheduler;
        this.executor = executor;
        this.backoff = backoff;
        this.budget = new RetryBudget(scheduler.nowNanos());
        this.timeouts = new AttemptTimeouts(gate, scheduler.nowNanos());
        this.writes = new WriteRate(scheduler.nowNanos());
        this.registryTime = registryTime;
    }

    /** Executes a call. The future fails with a {@link RegistryException}. */
    <Q, R> CompletableFuture<R> call(UnaryCallSpec<Q, R> call, CallTimeLimits limits) {
        RpcCounters.MethodCounters counted = counts.of(call.name());
        long startedNanos = scheduler.nowNanos();
        RetryingCall<Q, R> attempts = new RetryingCall<>(this, call, limits, counted);
        inFlight.add(attempts);
        // Return the dependent future, so that the counters are updated before the caller sees the result.
        CompletableFuture<R> result = attempts.result().whenComplete((response, error) -> {
            inFlight.remove(attempts);
            RegistryException failure = error == null ? null : GrpcExceptionMapper.asRegistryException(error);
            if (failure != null && failure.reason() == ErrorReason.WRONG_CLUSTER) {
                return; // the call continues in another cluster
            }
            counted.recordResult(failure);
            for (CallObserver observer : observers) {
                notifyObserver(observer, call.name(), failure, startedNanos);
            }
        });
        if (closed) {
            attempts.abandon();
        } else {
            budget.onCallStarted();
            attempts.attempt();
        }
        return result;
    }

    public RpcCounters counts() {
        return counts;
    }

    /** Returns the failure of the most recent attempt of any call, or empty if that attempt got a definitive response. */
    Optional<RegistryException> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }

    void recordLastFailure(@Nullable RegistryException failure) {
        lastFailure = failure;
    }

    public void addObserver(CallObserver observer) {
        observers.add(observer);
    }

    public void removeObserver(CallObserver observer) {
        observers.remove(observer);
    }

    /** Fails all calls in flight and rejects new ones. */
    @Override
    public void close() {
        closed = true;
        for (RetryingCall<?, ?> attempts : inFlight) {
            attempts.abandon();
        }
    }

    boolean isClosed() {
        return closed;
    }

    long nowNanos() {
        return scheduler.nowNanos();
    }

    /** Ensures that the calls are checked for timeouts at the given time or earlier. They share a timer, because timers cannot be cancelled. */
    void checkTimeoutsAt(long atNanos) {
        Long mine = atNanos;
        for (Long next = nextCheckNanos.get();
                next == null || atNanos + MIN_CHECK_DELAY_NANOS - next < 0;
                next = nextCheckNanos.get()) {
            if (nextCheckNanos.compareAndSet(next, mine)) {
                scheduler.schedule(Math.max(MIN_CHECK_DELAY_NANOS, atNanos - nowNanos()), () -> {
                    if (nextCheckNanos.compareAndSet(mine, null)) {
                        long now = nowNanos();
                        inFlight.forEach(call -> call.checkTimeout(now));
                    }
                });
                return;
            }
        }
    }

    void retryAfter(long delayNanos, Runnable attempt) {
        scheduler.schedule(delayNanos, () -> {
            try {
                executor.execute(attempt);
            } catch (RuntimeException | Error e) {
                log.warn("Failed to get a thread to retry a call; trying again later: {}", e.toString());
                // The scheduler drops this task if the client is closed.
                retryAfter(RecoveringScheduler.RETRY_DELAY_NANOS, attempt);
            }
        });
    }

    private void notifyObserver(
            CallObserver observer, String method, @Nullable RegistryException failure, long startedNanos) {
        try {
            observer.ended(method, failure, Duration.ofNanos(scheduler.nowNanos() - startedNanos));
        } catch (RuntimeException e) {
            log.error("A call observer threw an exception", e); // an observer's bug must not fail the call
        }
    }

    static RegistryException abandoned(String context, boolean maybeApplied) {
        Outcome outcome = maybeApplied ? Outcome.INDETERMINATE : Outcome.NOT_APPLIED;
        ErrorDetails details = new ErrorDetails(ErrorReason.CANCELLED, outcome, false, Map.of());
        return GrpcExceptionMapper.exception(details, context + ": the client was closed", null);
    }
}
