package io.serviceregistry.node.raft.workaround;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * A signal for one waiting thread, which also ends the next wait if none is in progress. Thread-safe.
 *
 * <p>Ratis 3.3.1 drops a signal that arrives after an appender has computed its timeout, but before it waits ({@code
 * GrpcLogAppender.mayWait}). A new entry or commit index would then wait for the next heartbeat.
 */
final class RememberedSignal extends AwaitForSignal {
    private final Semaphore signals = new Semaphore(0);

    RememberedSignal() {
        super("appender");
    }

    @Override
    public void await() throws InterruptedException {
        signals.acquire();
        signals.drainPermits();
    }

    /** If the time is not positive, returns at once and ignores an interrupt, as Ratis does. */
    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        boolean signalled = time > 0 && signals.tryAcquire(time, unit);
        return signals.drainPermits() > 0 || signalled;
    }

    @Override
    public void signal() {
        if (signals.availablePermits() == 0) {
            signals.release();
        }
    }
}
