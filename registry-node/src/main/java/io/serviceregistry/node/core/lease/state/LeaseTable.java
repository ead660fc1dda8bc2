package io.serviceregistry.node.core.lease.state;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import io.serviceregistry.node.core.kernel.PersistentIdMap;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.LeaseOwner;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The leases by id, and the most recently replaced leases, so that a fenced client gets the precise rejection reason.
 *
 * <p>The number of replaced leases is bounded, and the lowest ids are evicted first. A client whose lease was evicted gets UNKNOWN and
 * re-registers with its previous lease id. That is rejected while the newer lease exists, so the client is still fenced, one request later.
 */
public final class LeaseTable {
    /** Maximum number of replaced leases kept. Each instance restart adds one. */
    static final int MAX_REPLACED = 100_000;

    /** Maximum heap of their owners' names from {@link FeatureLevel#QUOTAS}. Only long names reach it before {@link #MAX_REPLACED}. */
    static final long MAX_REPLACED_BYTES = 24 << 20;

    private static final int LEASE = 3;
    private static final int REPLACED = 4;
    private static final int BOOTSTRAP = 16;

    private final FingerprintedMap<Long, ReplacedLease> replaced;
    // The lease map and the sum of its fingerprints must always be updated together.
    private PersistentIdMap<Lease> leases;
    private long sumOfLeases;
    private long replacedBytes;
    private long nextId;
    private long bootstrapId;

    public LeaseTable(
            long nextId, long bootstrapId, PersistentIdMap<Lease> leases, TreePMap<Long, ReplacedLease> replaced) {
        this.nextId = nextId;
        this.bootstrapId = bootstrapId;
        this.leases = leases;
        this.replaced = new FingerprintedMap<>(
                REPLACED,
                replaced,
                (lease, sign) -> replacedBytes += sign * lease.owner().heapBytes());
        for (Lease lease : leases.values()) {
            sumOfLeases += fingerprint(lease);
        }
    }

    /** Sets the bootstrap id, unless it is already set, and allocates further lease ids starting from it. Lease ids never decrease. */
    public void initBootstrapId(long proposedId) {
        if (bootstrapId == 0) {
            nextId = Math.max(nextId, proposedId);
            bootstrapId = nextId;
        }
    }

    /** Grants a lease with the next id, which has never been used before. */
    public Lease grant(LeaseOwner owner, long ttlMillis, long nowMillis) {
        Lease lease = Lease.granted(nextId++, owner, ttlMillis, nowMillis);
        put(lease);
        return lease;
    }

    public @Nullable Lease find(long leaseId) {
        return leases.get(leaseId);
    }

    /** Extends a stored lease to one TTL from now. Hashes the owner's names only once, because that is most of the work. */
    void renew(Lease lease, long nowMillis) {
        Lease renewed = lease.renewed(nowMillis);
        Fingerprint grant = lease.addGrantTo(new Fingerprint(LEASE));
        sumOfLeases += renewed.addRenewalTo(grant.copy()).value()
                - lease.addRenewalTo(grant).value();
        leases = leases.plus(lease.id(), renewed);
    }

    /** Removes the lease of a removed owner. */
    public void remove(long leaseId) {
        sumOfLeases -= fingerprint(leases.get(leaseId));
        leases = leases.minus(leaseId);
    }

    /** Removes a lease that a newer registration has replaced, and records it as replaced. */
    public void replace(long leaseId, LeaseOwner owner, int featureLevel) {
        remove(leaseId);
        replaced.put(leaseId, new ReplacedLease(leaseId, owner));
        if (replaced.size() > MAX_REPLACED) {
            replaced.remove(replaced.first().id());
        }
        while (featureLevel >= FeatureLevel.QUOTAS && replacedBytes > MAX_REPLACED_BYTES) {
            replaced.remove(replaced.first().id());
        }
    }

    /** Removes the record of a replaced lease. */
    public void discard(ReplacedLease lease) {
        replaced.remove(lease.id());
    }

    /** Returns true if the lease is among the recently replaced leases. */
    public boolean wasReplaced(long leaseId) {
        return replaced.find(leaseId) != null;
    }

    public long bootstrapId() {
        return bootstrapId;
    }

    public long nextId() {
        return nextId;
    }

    public PersistentIdMap<Lease> leases() {
        return leases;
    }

    public TreePMap<Long, ReplacedLease> replaced() {
        return replaced.map();
    }

    long sum() {
        long bootstrap = bootstrapId == 0
                ? 0
                : new Fingerprint(BOOTSTRAP).add(bootstrapId).value();
        return sumOfLeases + replaced.sum() + bootstrap;
    }

    private void put(Lease lease) {
        sumOfLeases += fingerprint(lease) - fingerprint(leases.get(lease.id()));
        leases = leases.plus(lease.id(), lease);
    }

    private static long fingerprint(@Nullable Lease lease) {
        return lease == null ? 0 : new Fingerprint(LEASE).add(lease).value();
    }
}
