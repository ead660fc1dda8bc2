package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.internal.consul.ConsulFilterContext;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Limits the work of the filters of one request, whose cost the caller chooses. A filter starts on the thread that serves its kind of read,
 * where it may cost about as much as building the response. If it needs more, the read is repeated on a thread that runs only costly
 * filters, until it ends, exceeds {@link #TIME_LIMIT}, or loses its caller. Used by one thread at a time.
 */
public final class FilterBudget implements ConsulFilterContext {
    /** The time for which a costly filter may run. Equals the timeout of an operation. */
    public static final Duration TIME_LIMIT = Duration.ofSeconds(10);

    /** The steps that any filter may take on a shared thread. Also the interval at which a costly one checks its time and its caller. */
    private static final long FREE_STEPS = 200_000;

    /** The steps that a filter may take on a shared thread for each row that it tests. */
    private static final long STEPS_PER_ROW = 2_000;

    private final Clock clock;
    private final Executor costlyThread;
    private final BooleanSupplier callerLeft;
    private long remainingSteps = FREE_STEPS;
    private boolean costly;
    private boolean started;
    private long startNanos;

    /** Ends an attempt, also for the requests that share its response. Each of those whose caller still waits makes another one. */
    private static final class Interruption extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Interruption() {
            super("the filter was interrupted", null, false, false);
        }
    }

    public FilterBudget(Clock clock, Executor costlyThread, BooleanSupplier callerLeft) {
        this.clock = clock;
        this.costlyThread = costlyThread;
        this.callerLeft = callerLeft;
    }

    /** Runs a read that evaluates the filters, and repeats it with {@code onCostlyThread} if they exceed their share of its thread. */
    public <T> CompletableFuture<T> run(
            Supplier<CompletableFuture<T>> onSharedThread, Function<Executor, CompletableFuture<T>> onCostlyThread) {
        costly = false;
        remainingSteps = FREE_STEPS;
        return repeatIfInterrupted(onSharedThread.get(), onCostlyThread);
    }

    /** Adds the allowance of a row that is about to be tested. */
    @Override
    public void addRow() {
        if (!costly) {
            remainingSteps += STEPS_PER_ROW;
        }
    }

    /** Counts work before it is done, and throws if the filter must not continue on this thread. */
    @Override
    public void spend(long steps) {
        remainingSteps -= steps;
        if (remainingSteps >= 0) {
            return;
        }
        if (!costly || callerLeft.getAsBoolean()) {
            throw new Interruption();
        }
        long nowNanos = clock.monotonicNanos();
        if (!started) {
            started = true;
            startNanos = nowNanos;
        } else if (nowNanos - startNanos > TIME_LIMIT.toNanos()) {
            throw new ConsulApiException(
                    429,
                    "The filter ran for more than " + TIME_LIMIT.toSeconds()
                            + " s: simplify it, or apply it to less data");
        }
        remainingSteps = FREE_STEPS;
    }

    @Override
    public ConsulApiException invalid(String field, String found, String expected) {
        return ConsulApiException.invalid(
                "Invalid " + field + " at " + MessageEscaper.quote(found) + " (expected: " + expected + ')');
    }

    private <T> CompletableFuture<T> repeatIfInterrupted(
            CompletableFuture<T> attempt, Function<Executor, CompletableFuture<T>> onCostlyThread) {
        return attempt.exceptionallyCompose(failure -> {
            if (!(ApiErrors.cause(failure) instanceof Interruption)) {
                return CompletableFuture.failedFuture(failure);
            }
            if (callerLeft.getAsBoolean()) {
                throw new ConsulApiException(499, "The client closed the request");
            }
            costly = true;
            started = false;
            remainingSteps = 0;
            return repeatIfInterrupted(onCostlyThread.apply(costlyThread), onCostlyThread);
        });
    }
}
