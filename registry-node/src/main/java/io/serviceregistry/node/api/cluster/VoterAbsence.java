package io.serviceregistry.node.api.cluster;

import io.serviceregistry.internal.SystemErrors;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;

/**
 * The evidence that one voter is part of no quorum. Voters and replicas keep their clients while they have it for too many voters.
 *
 * <p>A voter is absent while it says so in its responses, and after it has exited. A refused connection confirms an exit, but does not show
 * one, because a firewall refuses too. The exception is a voter that has never responded, whose exit this node could not have seen. Not
 * thread-safe.
 */
public final class VoterAbsence {
    /**
     * How long an exit counts without confirmation. A pod that restarts is silent or has no name for about a minute. Later, the voter may be
     * running where this node cannot reach it.
     */
    private static final Duration MAX_UNCONFIRMED = Duration.ofMinutes(2);

    private final Clock clock;
    private boolean seenRunning;
    private boolean absentAtLastRequest;
    private boolean closed;
    private boolean exited; // and has not been in a quorum since
    private long confirmedNanos;

    public VoterAbsence(Clock clock) {
        this.clock = clock;
    }

    public void onResponse(boolean inQuorum) {
        seenRunning = true;
        absentAtLastRequest = !inQuorum;
        closed = false;
        exited &= !inQuorum;
        confirmedNanos = clock.monotonicNanos();
    }

    /** Records that the voter has closed an idle connection. That shows an exit if the next request fails. */
    public void onOrderlyClose() {
        closed = true;
    }

    public void onExit() {
        closed = false;
        exited = true;
        confirmedNanos = clock.monotonicNanos();
    }

    public void onFailure(Throwable failure) {
        boolean refused = SystemErrors.isConnectionRefused(failure);
        absentAtLastRequest = refused && !seenRunning;
        if (closed || (exited && refused)) {
            onExit();
        }
    }

    /** Forgets an exit, because the cluster has a quorum, to which this voter may belong. */
    public void onQuorumElsewhere() {
        seenRunning = true;
        exited = false;
    }

    public boolean isAbsent() {
        return absentAtLastRequest || (exited && clock.monotonicNanos() - confirmedNanos < MAX_UNCONFIRMED.toNanos());
    }
}
