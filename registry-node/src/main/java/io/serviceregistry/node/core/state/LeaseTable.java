package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.model.Fingerprint;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.Lease;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The leases by id, and the latest leases that were replaced, so that a fenced holder is told so exactly.
 *
 * <p>The replaced ones are bounded: the lowest ids go first. A holder whose lease was forgotten hears UNKNOWN and asks to
 * register again with its former lease, which is refused while the newer lease lives: it stays fenced, one answer later.
 */
final class LeaseTable {
    /** One for each restart of an instance; about 20 MB when the ids are long. */
    static final int MAX_REPLACED = 100_000;

    private static final int LEASE = 3;
    private static final int REPLACED = 4;
    private static final int FOUNDING = 16;

    private final Table<Long, ReplacedLease> replaced;
    // These two change together, as within a Table.
    private IdMap<Lease> leases;
    private long sumOfLeases;
    private long nextId;
    private long foundingId;

    LeaseTable(long nextId, long foundingId, IdMap<Lease> leases, TreePMap<Long, ReplacedLease> replaced) {
        this.nextId = nextId;
        this.foundingId = foundingId;
        this.leases = leases;
        this.replaced = new Table<>(REPLACED, replaced);
        for (Lease lease : leases.values()) {
            sumOfLeases += fingerprint(lease);
        }
    }

    /** Sets the founding id and counts on from it, unless there is one already. Lease ids never go back. */
    void found(long proposedId) {
        if (foundingId == 0) {
            nextId = Math.max(nextId, proposedId);
            foundingId = nextId;
        }
    }

    /** Grants a lease: the next number, which no other lease ever had. */
    Lease grant(InstanceKey key, long ttlMillis, long nowMillis) {
        Lease lease = Lease.granted(nextId++, key, ttlMillis, nowMillis);
        put(lease);
        return lease;
    }

    @Nullable
    Lease find(long leaseId) {
        return leases.get(leaseId);
    }

    /** Gives a lease another TTL. */
    void renew(Lease lease, long nowMillis) {
        put(lease.renewed(nowMillis));
    }

    /** Ends a lease whose instance is gone. */
    void end(long leaseId) {
        sumOfLeases -= fingerprint(leases.get(leaseId));
        leases = leases.minus(leaseId);
    }

    /** Ends a lease whose instance has a newer one. */
    void replace(long leaseId, InstanceKey key) {
        end(leaseId);
        replaced.put(leaseId, new ReplacedLease(leaseId, key));
        if (replaced.size() > MAX_REPLACED) {
            replaced.remove(replaced.map().firstKey());
        }
    }

    /** True when the lease was replaced by a newer one, as far as is remembered. */
    boolean wasReplaced(long leaseId) {
        return replaced.find(leaseId) != null;
    }

    long foundingId() {
        return foundingId;
    }

    long nextId() {
        return nextId;
    }

    IdMap<Lease> leases() {
        return leases;
    }

    TreePMap<Long, ReplacedLease> replaced() {
        return replaced.map();
    }

    long sum() {
        long founding =
                foundingId == 0 ? 0 : new Fingerprint(FOUNDING).add(foundingId).value();
        return sumOfLeases + replaced.sum() + founding;
    }

    private void put(Lease lease) {
        sumOfLeases += fingerprint(lease) - fingerprint(leases.get(lease.id()));
        leases = leases.plus(lease.id(), lease);
    }

    private static long fingerprint(@Nullable Lease lease) {
        return lease == null ? 0 : new Fingerprint(LEASE).add(lease).value();
    }
}
