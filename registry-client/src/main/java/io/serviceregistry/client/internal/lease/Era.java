package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.Scheduler;
import io.serviceregistry.client.internal.call.StatusMapper;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * A generation counter for the asynchronous work of one registration. Responses and retries that belong to an earlier epoch are discarded.
 *
 * <p>Confined to the scheduler's thread, on which it also delivers responses.
 */
final class Era {

    private final Scheduler scheduler;
    private final Backoff backoff;
    private final Turns turns;
    private int number;
    private int failures; // consecutive

    Era(Scheduler scheduler, Backoff backoff, Turns turns) {
        this.scheduler = scheduler;
        this.backoff = backoff;
        this.turns = turns;
    }

    /** Starts a new epoch, which invalidates all work in flight. */
    void next() {
        number++;
        turns.leave(this);
    }

    /**
     * Runs a step once the {@linkplain Turns limiter} grants a permit. The permit is released on success, on a retry, or when the epoch
     * ends.
     */
    void inTurn(Runnable step) {
        if (turns.take(this, () -> after(0, step))) {
            step.run();
        }
    }

    /** Resets the failure count and releases the permit. */
    void worked() {
        failures = 0;
        turns.leave(this);
    }

    /** Handles the result of a future, unless the epoch has ended by then. */
    <T> void during(CompletableFuture<T> answer, Consumer<T> onAnswer, Consumer<RegistryException> onFailure) {
        during(answer, onAnswer, onFailure, late -> {});
    }

    /** Handles the result of a future. A response that arrives after the epoch has ended goes to the last callback instead. */
    <T> void during(
            CompletableFuture<T> answer,
            Consumer<T> onAnswer,
            Consumer<RegistryException> onFailure,
            Consumer<T> tooLate) {
        int mine = number;
        CompletableFuture<?> unused = answer.whenComplete((value, thrown) -> scheduler.execute(() -> {
            if (thrown != null) {
                if (number == mine) {
                    onFailure.accept(asRegistryException(thrown));
                }
            } else if (number == mine) {
                onAnswer.accept(value);
            } else {
                tooLate.accept(value);
            }
        }));
    }

    /** Schedules a retry with exponential backoff. The retry is skipped if the epoch has ended by then. */
    void retry(Runnable again) {
        failures++;
        turns.leave(this);
        after(backoff.delayNanos(failures), again);
    }

    /** Schedules a retry, with a longer backoff if {@code error} is an authentication or permission error. */
    void retry(RegistryException error, Runnable again) {
        failures++;
        turns.leave(this);
        after(
                error instanceof AccessRefusedException
                        ? backoff.slowDelayNanos(failures)
                        : backoff.delayNanos(failures),
                again);
    }

    private void after(long delayNanos, Runnable again) {
        int mine = number;
        scheduler.schedule(delayNanos, () -> {
            if (number == mine) {
                again.run();
            }
        });
    }

    private static RegistryException asRegistryException(Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        return cause instanceof RegistryException known ? known : StatusMapper.defect(cause);
    }
}
