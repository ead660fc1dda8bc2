package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.protocol.consul.model.FilterBudget;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class FilterBudgetTest {
    private final ManualClock clock = new ManualClock();
    private final Queue<Runnable> costlyThread = new ArrayDeque<>();
    private final FilterBudget budget = new FilterBudget(clock, costlyThread::add, () -> this.callerLeft);
    private boolean callerLeft;
    private int rows;

    @Test
    void anOrdinaryFilterStaysOnItsThreadForAnyNumberOfRows() {
        assertThat(filter(1_000_000, 1_000, () -> {})).isCompletedWithValue(1_000_000);
    }

    @Test
    void aCostlyFilterMovesBeforeItDoesTheWork() {
        CompletableFuture<Integer> result = filter(10, 1_000_000, () -> {});
        assertThat(rows).isZero();

        costlyThread.remove().run();

        assertThat(result).isCompletedWithValue(10);
    }

    @Test
    void aCostlyFilterEndsWhenItsCallerLeaves() {
        CompletableFuture<Integer> result = filter(10, 1_000_000, () -> callerLeft = true);

        costlyThread.remove().run();

        assertThat(rows).isOne();
        assertThat(result).isCompletedExceptionally();
        assertThat(costlyThread).isEmpty();
    }

    @Test
    void aCostlyFilterEndsAtTheTimeLimitWithoutCountingItsWait() {
        CompletableFuture<Integer> result = filter(100, 1_000_000, () -> clock.advance(Duration.ofSeconds(1)));
        clock.advance(Duration.ofMinutes(1));

        costlyThread.remove().run();

        assertThat(rows).isEqualTo(11);
        assertThat(result).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("more than 10 s");
    }

    private CompletableFuture<Integer> filter(int count, long stepsPerRow, Runnable afterRow) {
        Function<Executor, CompletableFuture<Integer>> read = thread -> CompletableFuture.supplyAsync(
                () -> {
                    for (rows = 0; rows < count; rows++) {
                        budget.addRow();
                        budget.spend(stepsPerRow);
                        afterRow.run();
                    }
                    return rows;
                },
                thread);
        return budget.run(() -> read.apply(Runnable::run), read);
    }
}
