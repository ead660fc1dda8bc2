package io.serviceregistry.cli.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ActiveFaultTest {
    private final ActiveFault fault = new ActiveFault();
    private final AtomicInteger reverts = new AtomicInteger();

    @Test
    void closeWaitsForARevertInProgress() throws InterruptedException {
        Thread shutdownHook = new Thread(fault::close);
        fault.inject(() -> () -> {
            reverts.incrementAndGet();
            shutdownHook.start();
            await().untilAsserted(() -> assertThat(shutdownHook.getState()).isEqualTo(Thread.State.BLOCKED));
        });
        fault.revert();
        shutdownHook.join();
        assertThat(reverts).hasValue(1);
    }

    @Test
    void closeRepeatsAFailedRevertAndRejectsNewFaults() throws InterruptedException {
        fault.inject(() -> () -> {
            if (reverts.incrementAndGet() == 1) {
                throw new IllegalStateException("docker was interrupted");
            }
        });
        assertThatThrownBy(fault::revert).hasMessage("docker was interrupted");
        fault.close();
        assertThat(reverts).hasValue(2);
        assertThatThrownBy(() -> fault.inject(() -> () -> {})).isInstanceOf(InterruptedException.class);
    }
}
