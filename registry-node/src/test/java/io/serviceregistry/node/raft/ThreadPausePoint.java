package io.serviceregistry.node.raft;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Pauses one thread at a chosen point until the test resumes it, as if the thread had been descheduled. Thread-safe. */
final class ThreadPausePoint {
    private static final long MAX_PAUSE_SECONDS = 120;

    private final AtomicBoolean armed = new AtomicBoolean();
    private final CountDownLatch reached = new CountDownLatch(1);
    private final CountDownLatch resumed = new CountDownLatch(1);

    /** Makes the next thread that reaches this point pause. */
    void arm() {
        armed.set(true);
    }

    /** Pauses the calling thread if this point is armed. Returns true if the thread was paused and then resumed. */
    boolean pauseIfArmed() {
        if (!armed.compareAndSet(true, false)) {
            return false;
        }
        reached.countDown();
        try {
            return resumed.await(MAX_PAUSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    boolean isReached() {
        return reached.getCount() == 0;
    }

    void resume() {
        resumed.countDown();
    }
}
