package io.serviceregistry.examples.order;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class OrderRateSchedulerTest {

    /** If stop did not wait, the last order would be placed on a closing channel and fail. */
    @Test
    void stopWaitsForTheRunningTask() {
        Thread stopping = Thread.currentThread();
        CompletableFuture<Void> started = new CompletableFuture<>();
        AtomicBoolean done = new AtomicBoolean();
        Runnable untilItIsWaitedFor = () -> {
            started.complete(null);
            while (stopping.getState() != Thread.State.TIMED_WAITING) {
                LockSupport.parkNanos(1_000);
            }
            done.set(true);
        };
        OrderRateScheduler scheduler = new OrderRateScheduler(1000, untilItIsWaitedFor, () -> {});
        started.join();

        scheduler.stop();

        assertThat(done).isTrue();
    }
}
