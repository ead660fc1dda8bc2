package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.internal.model.ClientRequestMapper;
import java.util.concurrent.TimeUnit;

/**
 * The lease of an instance in the cluster from which its namespace has moved. It stays renewed for a while, because callers notice the move
 * at different times. Confined to the scheduler's thread.
 */
final class PreviousHomeLease {

    /** Time until the lease is given up. Every client checks the home of a namespace several times within it. */
    static final long HANDOVER_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final RegistrationDependencies home;
    private final InstanceKey key;
    private final long leaseId;
    private boolean released;

    private PreviousHomeLease(RegistrationDependencies home, InstanceKey key, long leaseId) {
        this.home = home;
        this.key = key;
        this.leaseId = leaseId;
    }

    static PreviousHomeLease handOver(RegistrationDependencies home, InstanceKey key, long leaseId) {
        PreviousHomeLease lease = new PreviousHomeLease(home, key, leaseId);
        home.scheduler().schedule(HANDOVER_NANOS, lease::release);
        return lease;
    }

    /** Returns the lease id if it was issued by the given cluster, or else 0. */
    long leaseIdIn(RegistrationDependencies cluster) {
        return cluster.equals(home) ? leaseId : 0;
    }

    /** Stops renewing the lease and deregisters it. If that fails, the lease expires. Idempotent. */
    void release() {
        if (!released) {
            released = true;
            home.renewer().stopRenewing(leaseId);
            var unused = home.calls().deregister(ClientRequestMapper.deregister(key, leaseId));
        }
    }
}
