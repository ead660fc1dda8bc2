package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.ConnectionGate;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A watch that waits for a connection. The callbacks run on the watch's scheduler.
 *
 * @param isCurrent returns false once the watch has been closed or has moved to another cluster; must be thread-safe
 */
record WaitingWatch(
        SerialScheduler loop,
        Backoff backoff,
        BooleanSupplier isCurrent,
        BiConsumer<String, AttemptFailure> reportFailure,
        Consumer<String> openStream)
        implements ConnectionGate.Waiter {
    /** As long as a new watch needs to leave a connected node that hangs. */
    private static final long HANDSHAKE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    @Override
    public boolean isWaiting() {
        return isCurrent.getAsBoolean();
    }

    @Override
    public long redialNanos(int failures) {
        return backoff.boundNanos(failures + 1);
    }

    @Override
    public long handshakeNanos(boolean restarting) {
        return restarting ? ReconnectingWatch.IDLE_TIMEOUT_NANOS : HANDSHAKE_NANOS;
    }

    @Override
    public void onUnreachable(String address, AttemptFailure failure) {
        runIfWaiting(() -> reportFailure.accept(address, failure));
    }

    @Override
    public void onConnected(String address) {
        runIfWaiting(() -> openStream.accept(address));
    }

    private void runIfWaiting(Runnable step) {
        loop.execute(() -> {
            if (isWaiting()) {
                step.run();
            }
        });
    }
}
