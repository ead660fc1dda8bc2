package io.serviceregistry.node.migration.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BridgeStepLoggerTest {

    @Test
    void anErrorFailsOnlyTheStep() {
        boolean succeeded = new BridgeStepLogger().attempt("The step", "is complete", () -> {
            throw new StackOverflowError();
        });

        assertThat(succeeded).isFalse();
    }
}
