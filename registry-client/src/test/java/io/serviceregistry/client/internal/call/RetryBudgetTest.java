package io.serviceregistry.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RetryBudgetTest {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final RetryBudget budget = new RetryBudget(0);

    @Test
    void aBurstOfFailuresIsRetriedAtOnce() {
        for (int i = 0; i < 100; i++) {
            assertThat(budget.reserve(0)).isZero();
        }
    }

    @Test
    void afterTheBurstRetriesAreSpreadRatherThanForbidden() {
        for (int i = 0; i < 100; i++) {
            budget.reserve(0);
        }
        assertThat(budget.reserve(0)).isEqualTo(SECOND / 20);
        assertThat(budget.reserve(0)).isEqualTo(SECOND / 10);
    }

    @Test
    void refillsOverTime() {
        for (int i = 0; i < 120; i++) {
            budget.reserve(0);
        }
        assertThat(budget.reserve(2 * SECOND)).isZero();
    }

    @Test
    void everyFifthCallPaysForARetry() {
        for (int i = 0; i < 100; i++) {
            budget.reserve(0);
        }
        for (int i = 0; i < 50; i++) {
            budget.onCallStarted();
        }
        for (int i = 0; i < 10; i++) {
            assertThat(budget.reserve(0)).isZero();
        }
        assertThat(budget.reserve(0)).isPositive();
    }
}
