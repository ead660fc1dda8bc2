package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.lease.LeaseOwner;

/** The state of one lease as tracked by the simulation's invariant checker. */
final class SimLease {
    static final long NEVER = Long.MIN_VALUE;

    private final long id;
    private final LeaseOwner owner;
    private final long ttlMillis;
    private long renewedMillis;
    private SimLogEntry renewedIn;
    private long renewingSinceNanos = NEVER;
    private boolean ended;
    private boolean replaced;

    SimLease(long id, LeaseOwner owner, long ttlMillis, long grantedMillis, SimLogEntry grantedIn) {
        this.id = id;
        this.owner = owner;
        this.ttlMillis = ttlMillis;
        this.renewedMillis = grantedMillis;
        this.renewedIn = grantedIn;
    }

    void renewed(long timeMillis, SimLogEntry in) {
        renewedMillis = timeMillis;
        renewedIn = in;
    }

    void setRenewingSince(long nanos) {
        renewingSinceNanos = nanos;
    }

    /** Marks the lease as ended, because its session or instance was removed, or its instance got a newer lease. */
    void end(boolean byNewerLease) {
        ended = true;
        replaced = byNewerLease;
    }

    long id() {
        return id;
    }

    LeaseOwner owner() {
        return owner;
    }

    long ttlMillis() {
        return ttlMillis;
    }

    /** Returns the registry time of the last committed renewal. */
    long renewedMillis() {
        return renewedMillis;
    }

    /** Returns the log entry that contains the last renewal. */
    SimLogEntry renewedIn() {
        return renewedIn;
    }

    /** Returns true while the client keeps trying to renew the lease on schedule. */
    boolean isBeingRenewed() {
        return renewingSinceNanos != NEVER;
    }

    boolean hasEnded() {
        return ended;
    }

    /** Returns true if the lease ended because its instance got a newer lease. */
    boolean wasReplaced() {
        return replaced;
    }

    /** Returns the name of the guarantee that fences clients that still use this lease after it has ended. */
    String fencingGuarantee() {
        return replaced ? "FencedAfterReplacement" : "FencedAfterExpiry";
    }
}
