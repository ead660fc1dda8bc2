package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.GrpcExceptionMapper;
import io.serviceregistry.client.internal.call.RetryLog;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A generation counter for the asynchronous work of one registration. Responses and retries that belong to an earlier epoch are discarded.
 *
 * <p>Confined to the scheduler's thread, on which it also delivers responses.
 */
final class RegistrationEpoch {

    private final SerialScheduler scheduler;
    private final Backoff backoff;
    private final RetryLog retries;
    private RegisterConcurrencyLimiter limiter;
    private int number;
    private int failures; // consecutive

    RegistrationEpoch(
            SerialScheduler scheduler, Backoff backoff, RegisterConcurrencyLimiter limiter, RetryLog retries) {
        this.retries = retries;
        this.scheduler = scheduler;
        this.backoff = backoff;
        this.limiter = limiter;
    }

    /** Starts a new epoch, which invalidates all work in flight. */
    void next() {
        number++;
        limiter.release(this);
    }

    /** Starts a new epoch in another cluster, which has its own limiter. */
    void next(RegisterConcurrencyLimiter other) {
        next();
        limiter = other;
    }

    /**
     * Runs a step once the {@linkplain RegisterConcurrencyLimiter limiter} grants a permit. The permit is released on success, on a retry, or when the epoch
     * ends.
     */
    void runWithPermit(Runnable step) {
        if (limiter.tryAcquire(this, () -> after(0, step))) {
            step.run();
        }
    }

    /** Resets the failure count and releases the permit. */
    void onSuccess() {
        retries.onSuccess();
        failures = 0;
        limiter.release(this);
    }

    /** Handles the result of a future, unless the epoch has ended by then. */
    <T> void onCompletion(CompletableFuture<T> future, Consumer<T> onResponse, Consumer<RegistryException> onFailure) {
        onCompletion(future, onResponse, onFailure, late -> {});
    }

    /** Handles the result of a future. A response that arrives after the epoch has ended goes to the last callback instead. */
    <T> void onCompletion(
            CompletableFuture<T> future,
            Consumer<T> onResponse,
            Consumer<RegistryException> onFailure,
            Consumer<T> onStale) {
        int epoch = number;
        CompletableFuture<?> unused = future.whenComplete((value, thrown) -> scheduler.execute(() -> {
            if (thrown != null) {
                if (number == epoch) {
                    onFailure.accept(GrpcExceptionMapper.asRegistryException(thrown));
                }
            } else if (number == epoch) {
                onResponse.accept(value);
            } else {
                onStale.accept(value);
            }
        }));
    }

    /** Schedules a retry with exponential backoff. The retry is skipped if the epoch has ended by then. */
    void retry(Runnable again) {
        failures++;
        limiter.release(this);
        after(backoff.delayNanos(failures), again);
    }

    /** Schedules a retry, with a longer backoff if {@code error} is an authentication or permission error. */
    void retry(RegistryException error, Runnable again) {
        retries.onFailure(scheduler.nowNanos(), error.getMessage());
        failures++;
        limiter.release(this);
        boolean denied = error instanceof AccessRefusedException;
        after(denied ? backoff.slowDelayNanos(failures) : backoff.delayNanos(failures), again);
    }

    /** Runs a step after a delay, unless the epoch has ended by then. */
    void after(long delayNanos, Runnable again) {
        int epoch = number;
        scheduler.schedule(delayNanos, () -> {
            if (number == epoch) {
                again.run();
            }
        });
    }
}
