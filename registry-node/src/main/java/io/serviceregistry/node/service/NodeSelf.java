package io.serviceregistry.node.service;

import io.serviceregistry.node.agreement.OwnState;
import io.serviceregistry.node.auth.Auth;
import io.serviceregistry.node.core.access.Rights;
import io.serviceregistry.node.core.state.Agreement;
import io.serviceregistry.node.core.state.Standing;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replica.Replica;
import io.serviceregistry.node.replication.CoalescedReadBarrier;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.tls.TlsStatus;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Reports this node's status, its readiness and the staleness of its view. Thread-safe. */
public final class NodeSelf implements Freshness, Readiness {
    private final String version;
    private final int supportedLevel;
    private final ConsensusView consensus;
    private final Storage storage;
    private final OwnState state;
    private final Views views;
    private final CoalescedReadBarrier barrier;
    private final StaleReads staleReads;
    private final Supplier<TlsStatus> tls;
    private final Auth auth;
    private final Clock clock;
    private final long startedAtNanos;

    /** The status of the Raft log storage. Thread-safe and non-blocking. */
    public interface Storage {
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
    public NodeSelf(
            String version,
            int supportedLevel,
            ConsensusView consensus,
            Storage storage,
            Replica replica,
            StaleReads staleReads,
            Supplier<TlsStatus> tls,
            Auth auth,
            Clock clock) {
        this.version = version;
        this.supportedLevel = supportedLevel;
        this.consensus = consensus;
        this.storage = storage;
        this.state = replica.state().judged();
        this.views = replica.state().views();
        this.barrier = replica.barrier();
        this.staleReads = staleReads;
        this.tls = tls;
        this.auth = auth;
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

    private boolean hasCaughtUp() {
        return barrier.ageMillis().isPresent();
    }

    @Override
    public boolean servesStaleReads() {
        return !hasCaughtUp() && storage.isAlive() && !storage.isRepairing() && staleReads.areServed();
    }

    @Override
    public boolean mayBeRevoked(Rights rights) {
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
        return hasCaughtUp()
                ? Optional.empty()
                : Optional.of("the node has not caught up with a majority since it started");
    }

    @Override
    public Optional<String> divergence() {
        return state.divergence()
                .map(found -> StateAgreement.Divergence.of(found).toString());
    }

    /** Returns the current status of this node. */
    public NodeStatus status() {
        CatalogView view = views.current();
        StateImage image = view.image();
        String leader = consensus.leaderId().orElse("");
        String reason = divergence().or(this::notReadyReason).orElse(leader.isEmpty() ? "no leader is known" : "");
        return new NodeStatus(
                consensus.nodeId(),
                consensus.role(),
                leader,
                StatePoint.of(view),
                version,
                reason.isEmpty(),
                reason,
                consensus.term(),
                consensus.commitIndex(),
                image.digest(),
                image.instances(),
                image.leases().size(),
                image.services().size(),
                image.holds().keySet().stream()
                        .limit(NodeStatus.MAX_HELD)
                        .map(Object::toString)
                        .toList(),
                TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startedAtNanos),
                storage.snapshotIndex(),
                storage.slowMillis().orElse(0),
                agreement(image.agreement()),
                image.featureLevel(),
                supportedLevel,
                tls.get(),
                auth.inForce(view).closed(),
                storage.isRepairing());
    }

    private StateAgreement agreement(Agreement compared) {
        return new StateAgreement(
                compared.comparedIndex(),
                state.agreedIndex(),
                compared.standings().stream()
                        .filter(standing -> standing.digest() == null)
                        .map(Standing::nodeId)
                        .toList(),
                state.divergence().map(StateAgreement.Divergence::of));
    }
}
