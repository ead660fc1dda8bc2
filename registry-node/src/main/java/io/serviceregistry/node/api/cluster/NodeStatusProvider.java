package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.consistency.LocalStateVerifier;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.cluster.state.NodeDigestStatus;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.net.tls.NodeTlsStatus;
import io.serviceregistry.node.replica.Replica;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.FeatureLevelSupport;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.read.CoalescedReadBarrier;
import io.serviceregistry.node.replication.write.ExpirySuspension;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Reports this node's status, its readiness and the staleness of its view. Thread-safe. */
public final class NodeStatusProvider implements ViewFreshness, NodeReadiness {
    /** Covers the interval of the periodic read barrier, and an attempt that was sent to a failed leader. */
    private static final Duration BARRIER_ALLOWANCE = Duration.ofSeconds(3);

    /** Covers the detection of a failed leader, and an election with one split vote. */
    private static final int ELECTION_TIMEOUTS = 3;

    private final String version;
    private final String consulAddress;
    private final FeatureLevelSupport levels;
    private final ConsensusView consensus;
    private final StorageStatus storage;
    private final LocalStateVerifier state;
    private final ViewPublisher views;
    private final CoalescedReadBarrier barrier;
    private final StaleReadPolicy staleReads;
    private final ExpirySuspension suspension;
    private final Supplier<NodeTlsStatus> tls;
    private final AuthServices auth;
    private final Supplier<Map<String, LinkFailure.Kind>> remoteFailures;
    private final Duration readyPeriod;
    private final Clock clock;
    private final long startedAtNanos;
    private volatile boolean listening;

    /** The status of the Raft log storage. Thread-safe and non-blocking. */
    public interface StorageStatus {
        /** Returns false once this node's Raft server has closed, for any reason. */
        boolean isAlive();

        /** Returns true while the log may lack entries that this node has acknowledged. */
        boolean isRepairing();

        /** Returns the log index of the newest durable snapshot, or 0 if there is none. */
        long snapshotIndex();

        /** Returns how long the disk has been slow, or empty if it is not slow. */
        OptionalLong slowMillis();
    }

    /** Creates the status provider. The node's uptime is measured from this call. */
    public NodeStatusProvider(
            String version,
            String consulAddress,
            FeatureLevelSupport levels,
            ConsensusView consensus,
            StorageStatus storage,
            Replica replica,
            StaleReadPolicy staleReads,
            Supplier<NodeTlsStatus> tls,
            AuthServices auth,
            Supplier<Map<String, LinkFailure.Kind>> remoteFailures,
            Duration electionTimeout,
            Clock clock) {
        this.version = version;
        this.consulAddress = consulAddress;
        this.levels = levels;
        this.consensus = consensus;
        this.storage = storage;
        this.state = replica.state().verifier();
        this.views = replica.state().views();
        this.barrier = replica.barrier();
        this.staleReads = staleReads;
        this.suspension = replica.writes().suspension();
        this.tls = tls;
        this.auth = auth;
        this.remoteFailures = remoteFailures;
        this.readyPeriod = BARRIER_ALLOWANCE.plus(electionTimeout.multipliedBy(ELECTION_TIMEOUTS));
        this.clock = clock;
        this.startedAtNanos = clock.monotonicNanos();
    }

    @Override
    public OptionalLong ageMillis() {
        OptionalLong confirmed = barrier.ageMillis();
        return confirmed.isPresent() ? confirmed : OptionalLong.of(UNKNOWN_AGE_MILLIS);
    }

    /** Re-evaluates whether stale reads are served. Must be called about once a second after the Raft server has started. */
    public void tick() {
        if (!hasCaughtUp()) {
            staleReads.tick();
        }
    }

    /** Records that every enabled port listens. Until then, the open ports serve requests, but the status is not ready. */
    public void onListening() {
        listening = true;
    }

    /** Returns true until this node can serve any read, even a stale one. */
    public boolean isStarting() {
        return !hasCaughtUp() && !staleReads.areServed();
    }

    private boolean isRestoring() {
        return views.current().locks().fence().restoring();
    }

    private boolean hasCaughtUp() {
        return barrier.ageMillis().isPresent();
    }

    @Override
    public boolean servesStaleReads() {
        return !hasCaughtUp()
                && storage.isAlive()
                && !storage.isRepairing()
                && !isRestoring()
                && staleReads.areServed();
    }

    @Override
    public boolean mayBeRevoked(Permissions rights) {
        return !hasCaughtUp() && staleReads.mayBeRevoked(rights);
    }

    /**
     * Returns why the node is not ready, if it is not. A node has caught up once a read barrier has succeeded since its start, because its
     * view then contains every write acknowledged before that barrier.
     */
    @Override
    public Optional<String> notReadyReason() {
        if (!storage.isAlive()) {
            return Optional.of("the Raft member has closed");
        }
        if (storage.isRepairing()) {
            return Optional.of("the node is repairing its damaged log from the leader");
        }
        if (hasCaughtUp() && isRestoring()) {
            return Optional.of("the restored cluster has not advanced its revisions yet");
        }
        return hasCaughtUp()
                ? Optional.empty()
                : Optional.of("the node has not caught up with a majority since it started");
    }

    @Override
    public Optional<String> divergence() {
        return state.divergence()
                .map(found -> ConsistencyCheckStatus.Divergence.of(found).toString());
    }

    /** Returns the current status of this node. */
    public NodeStatusReport status() {
        CatalogView view = views.current();
        StateImage image = view.image();
        String leader = consensus.leaderId().orElse("");
        String reason = divergence().or(this::notReadyReason).orElseGet(() -> unavailableReason(leader));
        return new NodeStatusReport(
                consensus.nodeId(),
                consensus.role(),
                leader,
                StateVersion.of(view),
                version,
                reason.isEmpty(),
                reason,
                consensus.term(),
                consensus.commitIndex(),
                image.digest(),
                image.instances(),
                image.leases().size(),
                image.services().size(),
                image.preserved().keySet().stream()
                        .limit(NodeStatusReport.MAX_HELD)
                        .map(Object::toString)
                        .toList(),
                TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startedAtNanos),
                storage.snapshotIndex(),
                storage.slowMillis().orElse(0),
                consistencyStatus(image.comparison()),
                image.featureLevel(),
                levels.highest(),
                levels.holds(),
                tls.get(),
                auth.effectiveAccess(view).enforced(),
                storage.isRepairing(),
                consulAddress,
                LockSuspensionFormatter.describe(
                        image.locks().fence(),
                        image.timeMillis(),
                        leader.equals(consensus.nodeId()) ? remoteFailures.get() : Map.of()),
                suspension.reason());
    }

    /** Returns why clients should prefer another node, or an empty string. This node still accepts their requests. */
    private String unavailableReason(String leader) {
        if (!listening) {
            return "the node is still opening its ports";
        }
        if (barrier.hasSucceededWithin(readyPeriod)) {
            return leader.isEmpty() ? NodeStatusReport.ELECTION_IN_PROGRESS : "";
        }
        return leader.isEmpty()
                ? "no leader is known"
                : "no read barrier has succeeded for " + readyPeriod.toSeconds()
                        + " s (check the load, and the peer ports of the leader " + leader + " and its followers)";
    }

    private ConsistencyCheckStatus consistencyStatus(DigestComparison compared) {
        return new ConsistencyCheckStatus(
                compared.comparedIndex(),
                state.verifiedIndex(),
                compared.nodes().stream()
                        .filter(standing -> standing.digest() == null)
                        .map(NodeDigestStatus::nodeId)
                        .toList(),
                state.divergence().map(ConsistencyCheckStatus.Divergence::of));
    }
}
