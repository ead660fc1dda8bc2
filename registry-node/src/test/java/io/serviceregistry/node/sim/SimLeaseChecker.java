package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.SessionName;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks the lease guarantees from outside the simulated nodes.
 *
 * <p>NoEarlyExpiry, for every expiry and under any faults: the deadline and the grace period are respected in registry time; leaders were
 * running for a whole TTL in total since the last renewal was proposed; and a lease that was alive at a leader change survived at least the
 * grace period or its TTL under the new leader. A renewal that reaches a node connected to a stable majority is committed soon. If faults
 * do not overlap and no messages are lost at random, no lease expires while its client keeps renewing. Registry time
 * stands still while a node that reaches the leader is overloaded.
 */
final class SimLeaseChecker {
    /** Maximum time until a renewal that reached a healthy part of the cluster is in the log. */
    private static final long COMMIT_WITHIN_NANOS = 400 * SimWorld.MILLI;
    /** Tolerance for clocks that have millisecond resolution. */
    private static final long ROUNDING_MILLIS = 5;
    /** Tolerated lateness of an expiry, which covers index slots, ticks, and one retry of a lost proposal. */
    private static final long LATE_MILLIS = 2_500;

    /** Maximum time from the start of an overload until the leader suspends expiry. */
    private static final long SUSPEND_WITHIN_NANOS = 2_050 * SimWorld.MILLI;

    /** Time for a report to reach the leader, and for an entry with the suspended time to be applied. */
    private static final long REPORT_WITHIN_NANOS = 1_100 * SimWorld.MILLI;

    private static final long SECOND_NANOS = 1_000 * SimWorld.MILLI;

    private final SimCluster cluster;
    private final long graceMillis;
    private final Map<Long, SimLease> leases = new HashMap<>();
    private final Map<Long, SimLease> sessions = new TreeMap<>();

    /** The closed sessions that still block a lock. Their holder may close them once more. */
    private final Set<Long> revokedByClose = new HashSet<>();

    private final Map<Long, Long> removalDelays = new HashMap<>();
    private final Map<Long, Long> termStartMillis = new HashMap<>();
    private final Map<Long, Long> lastTermStartMillis = new HashMap<>();
    private final List<Long> overloadStartNanos = new ArrayList<>();
    private long suspendedNanos;
    private long newestLeaseId;
    private int expiries;
    private int expiriesWhileRenewing;
    private int verifiedRenewals;
    private int verifiedSuspensions;

    SimLeaseChecker(SimCluster cluster, long graceMillis) {
        this.cluster = cluster;
        this.graceMillis = graceMillis;
    }

    /**
     * Tracks and checks one applied command.
     *
     * @param firstAttempt false if the result is the deduplicated result of an earlier attempt of the same request
     */
    void command(SimLogEntry entry, Command command, CommandResult result, boolean firstAttempt, long timeMillis) {
        if (command instanceof RegisterInstance register
                && result.outcome() instanceof CommandOutcome.Registered registered
                && firstAttempt) {
            checkGrant(registered.leaseId(), entry);
            leases.put(
                    registered.leaseId(),
                    new SimLease(
                            registered.leaseId(),
                            register.spec().key(),
                            register.spec().ttlMillis(),
                            timeMillis,
                            entry));
            removalDelays.put(registered.leaseId(), register.spec().removeAfterMillis());
        } else if (command instanceof OpenSession open
                && result.outcome() instanceof CommandOutcome.Registered opened
                && firstAttempt) {
            checkGrant(opened.leaseId(), entry);
            SimLease lease = new SimLease(
                    opened.leaseId(),
                    new SessionName(open.spec().name()),
                    open.spec().ttlMillis(),
                    timeMillis,
                    entry);
            leases.put(lease.id(), lease);
            sessions.put(lease.id(), lease);
        } else if (command instanceof CloseSession close
                && firstAttempt
                && !(result.outcome() instanceof CommandOutcome.Rejected)) {
            if (!revokedByClose.remove(close.sessionId())) {
                checkFenced(close.sessionId(), result, entry);
                Objects.requireNonNull(sessions.remove(close.sessionId())).end(false);
                revokedByClose.add(close.sessionId());
            }
        } else if (command instanceof AcquireLock acquire && firstAttempt) {
            checkFenced(acquire.sessionId(), result, entry);
        } else if (command instanceof RenewLeases renew) {
            for (int i = 0; i < renew.size(); i++) {
                SimLease lease = leases.get(renew.leaseId(i));
                if (lease != null && lease.hasEnded()) {
                    checkStaleRenewal(lease, result, entry);
                } else if (lease != null && !isUnknownSession(lease, result)) {
                    lease.renewed(timeMillis, entry);
                }
            }
        } else if (command instanceof UpdateInstance update && firstAttempt) {
            checkFenced(update.leaseId(), result, entry);
        } else if (command instanceof DeregisterInstance deregister && firstAttempt) {
            checkFenced(deregister.leaseId(), result, entry);
        } else if (command instanceof BeginTerm begin && begin.proposerTerm() == entry.term()) {
            termStartMillis.putIfAbsent(entry.term(), timeMillis);
            lastTermStartMillis.put(entry.term(), timeMillis);
        }
    }

    /** Returns true if a renewal did not find a session. It has expired earlier in the entry, which is only checked after the entry. */
    private boolean isUnknownSession(SimLease lease, CommandResult result) {
        return sessions.containsKey(lease.id())
                && result.outcome() instanceof CommandOutcome.Renewed renewed
                && renewed.unknown().contains(lease.id());
    }

    /** Checks the expiry of each session that an entry has removed without closing it. */
    void checkSessions(SimLogEntry entry, StateImage after) {
        revokedByClose.retainAll(after.locks().sessions().keySet());
        for (SimLease lease : List.copyOf(sessions.values())) {
            if (!after.locks().sessions().containsKey(lease.id())) {
                checkExpiry(entry, lease, after.timeMillis());
                lease.end(false);
                sessions.remove(lease.id());
            }
        }
    }

    private void checkGrant(long leaseId, SimLogEntry entry) {
        if (leaseId <= newestLeaseId) {
            throw new AssertionError("FencedAfterReplacement: lease " + leaseId + " is granted by entry "
                    + entry.index() + ", after lease " + newestLeaseId);
        }
        newestLeaseId = leaseId;
    }

    /** Checks that the renewal of an ended lease reports the lease as replaced or unknown, whichever applies. */
    private static void checkStaleRenewal(SimLease lease, CommandResult result, SimLogEntry entry) {
        boolean reported = result.outcome() instanceof CommandOutcome.Renewed renewed
                && (lease.wasReplaced() ? renewed.replaced() : renewed.unknown()).contains(lease.id());
        if (!reported) {
            throw new AssertionError(lease.fencingGuarantee() + ": lease " + lease.id()
                    + " has ended, and its renewal by entry " + entry.index() + " came to " + result.outcome());
        }
    }

    private void checkFenced(long leaseId, CommandResult result, SimLogEntry entry) {
        SimLease lease = leases.get(leaseId);
        if (lease != null && lease.hasEnded() && !(result.outcome() instanceof CommandOutcome.Rejected)) {
            throw new AssertionError(lease.fencingGuarantee() + ": lease " + leaseId + " has ended, and entry "
                    + entry.index() + " with it came to " + result.outcome());
        }
    }

    /** Checks that no instance remains expired after its existing lease was renewed. */
    void renewed(RenewLeases renewal, SimLogEntry entry, CatalogView after) {
        for (int i = 0; i < renewal.size(); i++) {
            SimLease lease = leases.get(renewal.leaseId(i));
            if (lease != null
                    && !lease.hasEnded()
                    && lease.owner() instanceof InstanceKey key
                    && after.find(key)
                            .filter(found -> found.instance().expired())
                            .isPresent()) {
                throw new AssertionError("FencedAfterExpiry: lease " + lease.id() + " was renewed by entry "
                        + entry.index() + ", and its instance stays lapsed");
            }
        }
    }

    void checkChanges(SimLogEntry entry, List<ChangeSet> checkChanges, long timeMillis) {
        for (ChangeSet set : checkChanges) {
            for (InstanceChange change : set.changes()) {
                Instance before =
                        change.before() == null ? null : change.before().instance();
                if (before == null) {
                    continue;
                }
                SimLease lease = leases.get(before.leaseId());
                if (lease == null) {
                    throw new AssertionError("the witness missed lease " + before.leaseId());
                }
                boolean left =
                        change.after() == null || change.after().instance().leaseId() != before.leaseId();
                if (change.reason() == ChangeReason.LAPSED
                        || (change.reason() == ChangeReason.EXPIRED && !before.expired())
                        || (change.reason() == ChangeReason.DEREGISTERED && !wasRequested(entry, change))) {
                    checkExpiry(entry, lease, timeMillis);
                }
                if (change.reason() == ChangeReason.EXPIRED) {
                    // Expiry and removal may happen in one step, but only if the instance has no removal delay.
                    checkRemoval(lease, before.expired() ? before.expiredAtMillis() : timeMillis, timeMillis);
                }
                if (left) {
                    lease.end(change.after() != null);
                }
            }
        }
    }

    private static boolean wasRequested(SimLogEntry logEntry, InstanceChange change) {
        var entry = logEntry.entry();
        return entry != null
                && entry.commands().stream()
                        .anyMatch(command -> command.command() instanceof DeregisterInstance leave
                                && leave.key().equals(change.key()));
    }

    private void checkExpiry(SimLogEntry entry, SimLease lease, long timeMillis) {
        expiries++;
        long ttl = lease.ttlMillis();
        long deadline = lease.renewedMillis() + ttl;
        long graceUntil = lastTermStartMillis.getOrDefault(entry.term(), 0L) + graceMillis;
        if (timeMillis < Math.max(deadline, Math.min(graceUntil, deadline + ttl))) {
            throw early(lease, "before its deadline or its grace was over", entry, timeMillis);
        }
        long ledMillis = (entry.ledNanos() - lease.renewedIn().ledNanos()) / SimWorld.MILLI;
        if (ledMillis < ttl - ROUNDING_MILLIS) {
            throw early(lease, "when it could have been heard for " + ledMillis + " ms only", entry, timeMillis);
        }
        long underThisLeader = (entry.ledNanos() - cluster.leadership().ledNanosBefore(entry.term())) / SimWorld.MILLI;
        boolean aliveBefore = deadline >= termStartMillis.getOrDefault(entry.term(), Long.MAX_VALUE);
        if (aliveBefore && underThisLeader < Math.min(graceMillis, ttl) - ROUNDING_MILLIS) {
            throw early(lease, "under a leader of " + underThisLeader + " ms", entry, timeMillis);
        }
        if (lease.isBeingRenewed()) {
            expiriesWhileRenewing++;
            boolean reachable = cluster.isOneFaultAtATime()
                    && cluster.network().isLosslessSince(lease.renewedIn().proposedNanos());
            if (reachable && !isDueAsOverloadStarts(lease)) {
                throw early(lease, "while its holder kept trying", entry, timeMillis);
            }
        }
        if (timeMillis > deadline + ttl + LATE_MILLIS) {
            throw new AssertionError("EventualExpiry: lease " + lease.id() + " of TTL " + ttl + ", renewed at "
                    + lease.renewedMillis() + ", lapsed at " + timeMillis + " only");
        }
    }

    /** Returns true if an overload began too late for its suspension to protect the lease, which the guarantee allows. */
    private boolean isDueAsOverloadStarts(SimLease lease) {
        long dueNanos = lease.renewedIn().proposedNanos() + lease.ttlMillis() * SimWorld.MILLI;
        return overloadStartNanos.stream()
                .anyMatch(start -> start <= dueNanos && dueNanos <= start + SUSPEND_WITHIN_NANOS);
    }

    private static AssertionError early(SimLease lease, String how, SimLogEntry entry, long timeMillis) {
        return new AssertionError("NoEarlyExpiry: lease " + lease.id() + " of TTL " + lease.ttlMillis()
                + ", renewed at "
                + lease.renewedMillis() + " by entry " + lease.renewedIn().index() + ", lapsed at " + timeMillis
                + " by entry " + entry.index() + " of term " + entry.term() + ": " + how);
    }

    private void checkRemoval(SimLease lease, long lapsedMillis, long timeMillis) {
        long due = lapsedMillis + removalDelays.getOrDefault(lease.id(), 0L);
        if (timeMillis < due) {
            throw new AssertionError("NoEarlyExpiry: lease " + lease.id() + " was removed at " + timeMillis
                    + ", but may stay until " + due);
        }
        if (timeMillis > due + lease.ttlMillis() + LATE_MILLIS) {
            throw new AssertionError(
                    "EventualExpiry: lease " + lease.id() + " was removed at " + timeMillis + ", due at " + due);
        }
    }

    void setRenewingSince(long leaseId, long nanos) {
        SimLease lease = leases.get(leaseId);
        if (lease != null) {
            lease.setRenewingSince(nanos);
        }
    }

    /** Checks that a renewal that has reached a node is committed soon, provided that the node and a majority stay healthy. */
    void renewalReached(SimNode node, long leaseId) {
        SimLease lease = leases.get(leaseId);
        SimNode leader = cluster.leader().orElse(null);
        if (lease == null || leader == null || !isHealthy(node, leader)) {
            return;
        }
        SimWorld world = cluster.world();
        long arrivedNanos = world.nowNanos();
        long term = leader.raft().term();
        world.after(COMMIT_WITHIN_NANOS, () -> {
            boolean steady = cluster.leader().orElse(null) == leader
                    && leader.raft().term() == term
                    && isHealthy(node, leader)
                    && node.disturbedUntilNanos() < arrivedNanos
                    && leader.disturbedUntilNanos() < arrivedNanos
                    && undisturbedMajority(leader, arrivedNanos);
            if (!steady) {
                return;
            }
            verifiedRenewals++;
            if (!lease.hasEnded() && lease.renewedIn().proposedNanos() < arrivedNanos) {
                throw new AssertionError("NoEarlyExpiry: a renewal of lease " + leaseId + " reached " + node.id()
                        + " and is not in the log " + COMMIT_WITHIN_NANOS / SimWorld.MILLI + " ms later");
            }
        });
    }

    /** Checks in every second of an overload that the leader, also a new one, has suspended expiry for as long as it must. */
    void onOverload(SimNode node, boolean alone, long durationNanos) {
        overloadStartNanos.add(cluster.world().nowNanos());
        long allowanceNanos = 2 * graceMillis * SimWorld.MILLI - suspendedNanos;
        suspendedNanos += durationNanos + graceMillis * SimWorld.MILLI;
        for (long nanos = SUSPEND_WITHIN_NANOS; nanos < durationNanos; nanos += SECOND_NANOS) {
            boolean protectsFollower = !alone || nanos < allowanceNanos;
            cluster.world()
                    .after(
                            nanos,
                            () -> cluster.leader()
                                    .filter(leader -> protectsFollower || leader == node)
                                    .ifPresent(leader -> checkSuspension(node, leader)));
        }
    }

    private void checkSuspension(SimNode node, SimNode leader) {
        SimWorld world = cluster.world();
        long sinceNanos = world.nowNanos() - SUSPEND_WITHIN_NANOS;
        long term = leader.raft().term();
        if (!isHealthy(node, leader)) {
            return;
        }
        world.after(REPORT_WITHIN_NANOS, () -> {
            long beforeMillis = leader.views().current().image().timeMillis();
            world.after(SECOND_NANOS, () -> {
                boolean steady = cluster.leader().orElse(null) == leader
                        && leader.raft().term() == term
                        && node.isOverloaded()
                        && isHealthy(node, leader)
                        && node.disturbedUntilNanos() < sinceNanos
                        && leader.disturbedUntilNanos() < sinceNanos
                        && undisturbedMajority(leader, sinceNanos);
                if (!steady) {
                    return;
                }
                verifiedSuspensions++;
                long advancedMillis = leader.views().current().image().timeMillis() - beforeMillis;
                if (advancedMillis > ROUNDING_MILLIS) {
                    throw new AssertionError("NoEarlyExpiry: registry time advanced by " + advancedMillis
                            + " ms in a second in which " + node.id() + " was overloaded");
                }
            });
        });
    }

    private boolean isHealthy(SimNode node, SimNode leader) {
        return node.isRunning()
                && !cluster.network().isLossy()
                && cluster.network().connects(node, leader)
                && node.raft().leaderId().filter(leader.id()::equals).isPresent();
    }

    private boolean undisturbedMajority(SimNode leader, long sinceNanos) {
        long healthy = cluster.nodes().stream()
                .filter(node -> isHealthy(node, leader) && node.disturbedUntilNanos() < sinceNanos)
                .count();
        return healthy > cluster.nodes().size() / 2;
    }

    int expiriesWhileRenewing() {
        return expiriesWhileRenewing;
    }

    @Override
    public String toString() {
        return leases.size() + " leases, " + verifiedRenewals + " renewals followed, " + verifiedSuspensions
                + " suspended seconds, " + expiries + " lapses, " + expiriesWhileRenewing + " of them while trying";
    }
}
