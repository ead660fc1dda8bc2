package io.serviceregistry.examples.order;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class PaceTest {

    /** If stop did not wait, the last order would be placed on a closing channel and fail. */
    @Test
    void whatWasUnderWayIsDoneWhenItHasStopped() {
        Thread stopping = Thread.currentThread();
        CompletableFuture<Void> begun = new CompletableFuture<>();
        AtomicBoolean done = new AtomicBoolean();
        Runnable untilItIsWaitedFor = () -> {
            begun.complete(null);
            while (stopping.getState() != Thread.State.TIMED_WAITING) {
                LockSupport.parkNanos(1_000);
            }
            done.set(true);
        };
        Pace pace = new Pace(1000, untilItIsWaitedFor, () -> {});
        begun.join();

        pace.stop();

        assertThat(done).isTrue();
    }
}
