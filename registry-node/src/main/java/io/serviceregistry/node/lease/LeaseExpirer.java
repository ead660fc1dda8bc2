package io.serviceregistry.node.lease;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.state.SelfPreservationPeriod;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.lease.LeaseOwnerChange;
import io.serviceregistry.node.core.lock.SessionName;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.replication.write.LeaderTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * Leader task that proposes the expiry of leases that were not renewed, and later the removal of their expired instances.
 *
 * <p>It finds new instance leases for its {@link LeaseExpiryIndex} in the change feed, and new sessions in the view. The feed's callbacks only queue them; all other
 * methods are called by the proposer thread.
 */
public final class LeaseExpirer implements LeaderTask, ChangeSubscriber {
    /**
     * Maximum number of leases checked per log entry. Fits one command, so during a mass expiry a renewal waits only for the few entries in
     * flight, not for the whole backlog.
     */
    static final int MAX_PER_ENTRY = ExpireLeases.MAX_LEASES;

    /** Maximum number of sessions that one log entry ends. Each may have 100 locks, whose removal delays later renewals. */
    static final int MAX_SESSIONS_PER_ENTRY = 50;

    /** A session counts as one more for each this many of its keys. */
    static final int KEYS_PER_SESSION = 50;

    /**
     * Interval between checks of an instance under self-preservation, and so the longest delay of its removal if self-preservation ends
     * early.
     */
    static final long PRESERVED_POLL_MILLIS = 10_000;

    /** Time after self-preservation reaches its limit by which its end has been detected, proposed and usually applied. */
    static final long PRESERVATION_SLACK_MILLIS = OverrideAndGrantExpirer.POLL_MILLIS + 500;

    /** Delay before a lease is checked again, in case its proposed expiry was not applied. */
    static final long RETRY_MILLIS = 1_000;

    /** A newly granted lease, and the first revision that contains it. */
    private record NewLease(long leaseId, long revision) {}

    private final LeaseExpiryIndex index = new LeaseExpiryIndex();
    private final Queue<NewLease> granted = new ConcurrentLinkedQueue<>();
    private volatile boolean isLeader;
    private boolean more;
    private long term;
    private long lastSessionId;
    private int dueSessions;

    @Override
    public boolean accepts(ChangeSet changes) {
        return isLeader;
    }

    /** Queues the leases that commands granted, for indexing on the next tick. */
    @Override
    public void onChanges(List<ChangeSet> sets, CatalogView view) {
        for (ChangeSet set : sets) {
            for (LeaseOwnerChange change : set.events(LeaseOwnerChange.class)) {
                if (change.grantedLeaseId() != LeaseOwnerChange.NO_LEASE) {
                    granted.add(new NewLease(change.grantedLeaseId(), set.revision()));
                }
            }
        }
    }

    /** Queues all leases, because any of them may be missing from the index. */
    @Override
    public void onReset(CatalogView view) {
        if (isLeader) {
            view.image()
                    .leases()
                    .values()
                    .forEach(lease ->
                            granted.add(new NewLease(lease.id(), view.image().revision())));
        }
    }

    @Override
    public void beginTerm(long newTerm, Supplier<CatalogView> current) {
        endTerm();
        isLeader = true;
        term = newTerm;
        // A view is published before its changes are reported, so a lease missing from a view taken after the leader
        // flag was set will still be reported. A lease found both ways is checked twice, which is harmless.
        CatalogView view = current.get();
        lastSessionId = view.image().scalars().nextLeaseId() - 1;
        for (Lease lease : view.image().leases().values()) {
            if (lease.ttlMillis() != InstanceSpec.NO_TTL) {
                index.add(lease.id(), nextCheckMillis(lease, view));
            }
        }
    }

    @Override
    public void endTerm() {
        isLeader = false;
        more = false;
        granted.clear();
        index.clear();
    }

    @Override
    public List<Command> dueCommands(CatalogView view, long timeMillis) {
        addGranted(view);
        addSessions(view);
        List<LeaseExpiryCandidate> due = new ArrayList<>();
        dueSessions = 0;
        for (int i = 0; i < MAX_PER_ENTRY && dueSessions < MAX_SESSIONS_PER_ENTRY && index.isDue(timeMillis); i++) {
            check(index.removeFirst(), view, timeMillis, due);
        }
        more = index.isDue(timeMillis);
        return due.isEmpty() ? List.of() : List.of(new ExpireLeases(term, due));
    }

    @Override
    public boolean hasMore() {
        return more;
    }

    private void addGranted(CatalogView view) {
        // A lease granted after this view was published is not in the view, and stays queued for the next one.
        for (NewLease first = granted.peek();
                first != null && first.revision() <= view.image().revision();
                first = granted.peek()) {
            granted.remove();
            schedule(first.leaseId(), view);
        }
    }

    /** Sessions cause no catalog changes. Their ids only rise, so the new ones are at the end of their table. */
    private void addSessions(CatalogView view) {
        var sessions = view.image().locks().sessions();
        for (Long id = sessions.higherKey(lastSessionId); id != null; id = sessions.higherKey(id)) {
            lastSessionId = id;
            schedule(id, view);
        }
    }

    private void schedule(long leaseId, CatalogView view) {
        view.findLease(leaseId)
                .filter(lease -> lease.ttlMillis() != InstanceSpec.NO_TTL)
                .ifPresent(lease -> index.add(lease.id(), nextCheckMillis(lease, view)));
    }

    /** Returns the number of scheduled expiry checks, which is about one per lease. */
    int scheduledChecks() {
        return index.size();
    }

    private void check(long leaseId, CatalogView view, long timeMillis, List<LeaseExpiryCandidate> due) {
        Lease lease = view.findLease(leaseId).orElse(null);
        if (lease == null) {
            return; // the lease has been removed since it was scheduled
        }
        long nextMillis = nextCheckMillis(lease, view);
        if (nextMillis <= timeMillis) {
            due.add(new LeaseExpiryCandidate(leaseId, lease.renewals()));
            dueSessions +=
                    lease.owner() instanceof SessionName ? 1 + view.keys().countKeysOf(leaseId) / KEYS_PER_SESSION : 0;
            nextMillis = timeMillis + RETRY_MILLIS;
        }
        index.add(leaseId, nextMillis);
    }

    /** Returns the registry time of the next check of a lease: its expiry, or the removal of its already expired instance. */
    private static long nextCheckMillis(Lease lease, CatalogView view) {
        Instance instance = lease.owner() instanceof InstanceKey key
                ? view.find(key)
                        .map(found -> found.instance())
                        .filter(found -> found.leaseId() == lease.id() && found.expired())
                        .orElse(null)
                : null;
        if (instance == null) {
            return lease.expiresAtMillis(view.image().scalars().graceUntilMillis());
        }
        // Check at least once per TTL, so that the next expiry is detected in time if the lease is renewed meanwhile.
        long nextTtlMillis = view.image().timeMillis() + lease.ttlMillis();
        if (instance.spec().removeAfterMillis() == InstanceSpec.NEVER_REMOVE) {
            return nextTtlMillis;
        }
        SelfPreservationPeriod hold =
                view.image().preserved().get(instance.key().service());
        if (hold != null) {
            return Math.min(
                    nextTtlMillis, nextPreservedCheckMillis(hold, view.image().timeMillis()));
        }
        return Math.min(
                nextTtlMillis, instance.expiredAtMillis() + instance.spec().removeAfterMillis());
    }

    /** Returns the time of the next check during self-preservation: its scheduled end, or sooner, because an early end is not reported. */
    private static long nextPreservedCheckMillis(SelfPreservationPeriod hold, long timeMillis) {
        long overMillis = hold.untilMillis() + PRESERVATION_SLACK_MILLIS;
        return Math.min(timeMillis + PRESERVED_POLL_MILLIS, Math.max(timeMillis + RETRY_MILLIS, overMillis));
    }
}
