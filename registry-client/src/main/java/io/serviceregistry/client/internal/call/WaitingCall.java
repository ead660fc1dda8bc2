package io.serviceregistry.client.internal.call;

import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** A call that waits for a connection. The dials of its first round count as attempts that were not sent, and all later ones as one retry. */
final class WaitingCall implements ConnectionGate.Waiter {
    private final CallExecutor caller;
    private final RetryingCall<?, ?> call;
    private final CallTimeLimits limits;
    private final String wanted;
    private volatile @Nullable FailedDial lastFailure;
    private int failedDials; // confined to the dialer's thread

    private record FailedDial(String address, AttemptFailure cause) {}

    WaitingCall(CallExecutor caller, RetryingCall<?, ?> call, CallTimeLimits limits, String wanted) {
        this.caller = caller;
        this.call = call;
        this.limits = limits;
        this.wanted = wanted;
    }

    @Override
    public boolean isWaiting() {
        return !call.result().isDone();
    }

    @Override
    public long redialNanos(int failures) {
        return caller.backoff.boundNanos(failures);
    }

    @Override
    public long handshakeNanos(boolean restarting) {
        return caller.timeouts.nanos(limits, restarting ? 1 : 0, caller.nowNanos());
    }

    @Override
    public void onDialFailed(String address, AttemptFailure failure) {
        lastFailure = new FailedDial(address, failure);
        int round = Math.max(
                RetryingCall.MAX_ATTEMPTS_AT_ONE_NODE, caller.selector.ring().size());
        if (++failedDials <= round) {
            call.runWhileWaiting(this, () -> call.recordUnsent(address, failure));
        }
        if (failedDials == round && caller.budget.reserve(caller.nowNanos()) >= remainingNanos()) {
            caller.budget.refund();
            giveUp();
        }
    }

    @Override
    public void onConnected(String address) {
        call.runWhileWaiting(this, () -> {
            if (remainingNanos() > 0) {
                call.resumeAt(address);
            }
        });
    }

    /** Fails the call with the latest failure, or with a timeout if there was none. */
    void giveUp() {
        call.runWhileWaiting(this, () -> {
            FailedDial last = lastFailure;
            if (last == null) {
                last = new FailedDial(wanted, new AttemptFailure(Status.DEADLINE_EXCEEDED, null, false));
                call.recordUnsent(wanted, last.cause());
            }
            call.failUnsent(last.address(), last.cause());
        });
    }

    private long remainingNanos() {
        return limits.deadlineAtNanos() - caller.nowNanos();
    }
}
