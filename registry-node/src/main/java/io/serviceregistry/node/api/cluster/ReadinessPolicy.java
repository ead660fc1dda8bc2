package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.consistency.DigestMismatch;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.net.limits.ClientShedding;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** Decides whether this node accepts requests, and whether clients should prefer another node. Thread-safe and non-blocking. */
public final class ReadinessPolicy implements NodeReadiness {
    /** Covers the interval of the periodic read barrier, and an attempt that was sent to a failed leader. */
    private static final Duration BARRIER_ALLOWANCE = Duration.ofSeconds(3);

    /** Covers the detection of a failed leader, and an election with one split vote. */
    private static final int ELECTION_TIMEOUTS = 3;

    private final Conditions node;
    private final StaleReadPolicy staleReads;
    private final Duration readyPeriod;
    private final Clock clock;
    private volatile boolean listening;
    private volatile boolean stopping;

    /** The facts about a node on which its readiness depends. Thread-safe and non-blocking. */
    public interface Conditions {
        /** Returns false once this node's Raft server has closed, for any reason. */
        boolean isAlive();

        /** Returns true while the log may lack entries that this node has acknowledged. */
        boolean isRepairing();

        /** Returns true while a restored cluster has not advanced its revisions. */
        boolean isRestoring();

        /** Returns the feature level of this node's state. */
        int featureLevel();

        /** Returns how this node's state differs from that of the majority, or empty if no difference is known. */
        Optional<DigestMismatch> divergence();

        /** Returns a description of a stalled thread that writes need, or empty if there is none. */
        Optional<String> stall();

        /** Returns true while this node stays behind, and sends its clients to other nodes. */
        boolean shedsClients();

        /**
         * Returns the monotonic time at which the last read barrier succeeded. Empty if none has since this node started, or if the leader
         * does not know of this replica yet.
         */
        OptionalLong lastBarrierNanos();

        /** Returns false if this node always starts empty, which would permit everything. */
        default boolean storesPermissions() {
            return true;
        }

        /** Returns why this node applies no new log entries, if it knows more than that it lacks a leader. */
        default Optional<String> logProblem() {
            return Optional.empty();
        }
    }

    /** @param reason for operators; empty if the node is ready */
    record Verdict(Availability availability, String reason) {}

    public ReadinessPolicy(Conditions node, StaleReadPolicy staleReads, Duration electionTimeout, Clock clock) {
        this.node = node;
        this.staleReads = staleReads;
        this.readyPeriod = BARRIER_ALLOWANCE.plus(electionTimeout.multipliedBy(ELECTION_TIMEOUTS));
        this.clock = clock;
    }

    /** Re-evaluates whether stale reads are served. Must be called about once a second after the Raft server has started. */
    public void tick() {
        if (!hasCaughtUp()) {
            staleReads.tick();
        }
    }

    /** Returns how long this node may be without a leader before it reports that it is not ready. */
    public Duration electionAllowance() {
        return readyPeriod;
    }

    /** Records that every enabled port listens. Until then, the open ports serve requests, but the status is not ready. */
    public void onListening() {
        listening = true;
    }

    /** Returns true once {@link #onListening} has been called. */
    public boolean isListening() {
        return listening;
    }

    /** Records that the node is about to stop. It still serves requests, but the status is not ready. */
    public void onStopping() {
        stopping = true;
    }

    /** Returns true until this node can serve any read, even a stale one. */
    public boolean isStarting() {
        return !hasCaughtUp() && !staleReads.areServed();
    }

    @Override
    public boolean servesStaleReads() {
        return !hasCaughtUp() && node.isAlive() && !node.isRepairing() && !node.isRestoring() && staleReads.areServed();
    }

    @Override
    public boolean mayBeRevoked(Permissions rights) {
        return !hasCaughtUp() && (!node.storesPermissions() || staleReads.mayBeRevoked(rights));
    }

    @Override
    public Optional<String> notReadyReason() {
        if (!node.isAlive()) {
            return Optional.of("the Raft member has closed");
        }
        if (node.isRepairing()) {
            return Optional.of("the node is repairing its damaged log from the leader");
        }
        if (!hasCaughtUp()) {
            return Optional.of("the node has not caught up with a majority since it started" + detail());
        }
        if (node.featureLevel() < FeatureLevel.OLDEST_SERVED) {
            return Optional.of("the cluster has not risen to feature level " + FeatureLevel.OLDEST_SERVED
                    + " yet (if its leader runs an older version, upgrade all voters)");
        }
        return node.isRestoring()
                ? Optional.of("the restored cluster has not advanced its revisions yet")
                : Optional.empty();
    }

    @Override
    public Optional<String> divergence() {
        return node.divergence().map(DigestMismatch::describe);
    }

    /** Decides whether clients should use this node. Unless {@link #notReadyReason} has a reason, it accepts their requests anyway. */
    Verdict evaluate(Optional<String> leader) {
        Optional<String> problem = divergence().or(this::notReadyReason).or(node::stall);
        if (problem.isPresent()) {
            return notReady(problem.get());
        }
        if (stopping) {
            return notReady("the node is stopping");
        }
        if (node.shedsClients()) {
            return notReady(ClientShedding.REASON);
        }
        if (!listening) {
            return notReady("the node is still opening its ports");
        }
        if (clock.monotonicNanos() - node.lastBarrierNanos().orElseThrow() <= readyPeriod.toNanos()) {
            return leader.isPresent()
                    ? new Verdict(Availability.READY, "")
                    : new Verdict(Availability.ELECTING, "no leader is known yet: an election is in progress");
        }
        return notReady(leader.map(id -> "no read barrier has succeeded for " + readyPeriod.toSeconds()
                                + " s (check the load, and the peer ports of the leader " + id + " and its followers)")
                        .orElse("no leader is known")
                + detail());
    }

    /** Returns true once a read barrier has succeeded, because the view then contains every write acknowledged before that barrier. */
    private boolean hasCaughtUp() {
        return node.lastBarrierNanos().isPresent();
    }

    private String detail() {
        return node.logProblem().map(problem -> ": " + problem).orElse("");
    }

    private static Verdict notReady(String reason) {
        return new Verdict(Availability.NOT_READY, reason);
    }
}
