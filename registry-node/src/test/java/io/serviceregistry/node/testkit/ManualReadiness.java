package io.serviceregistry.node.testkit;

import io.serviceregistry.node.api.cluster.Availability;
import io.serviceregistry.node.api.cluster.NodeHealth;
import io.serviceregistry.node.api.cluster.NodeReadiness;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.replication.ConsensusView;
import java.util.Optional;

/** A fake of a node's readiness to serve, controlled by the test. Initially ready. */
public final class ManualReadiness implements NodeReadiness {
    private volatile Optional<String> notReadyReason = Optional.empty();
    private volatile Optional<String> divergence = Optional.empty();
    private volatile boolean servesStaleReads;
    private volatile boolean mayBeRevoked;

    /** Sets the reason why the node is not ready, or makes it ready if the reason is empty. */
    public void notReady(Optional<String> reason) {
        notReadyReason = reason;
    }

    /** Returns the health of a leader n1 with this readiness. */
    public NodeHealth health() {
        Optional<String> reason = notReadyReason;
        return new NodeHealth(
                "n1",
                ConsensusView.Role.LEADER,
                "n1",
                reason.isEmpty() ? Availability.READY : Availability.NOT_READY,
                reason.orElse(""));
    }

    /** Marks the node's state as diverged, with the given description. */
    public void diverges(String description) {
        divergence = Optional.of(description);
    }

    /** Makes the node serve reads of unknown age while it is not ready. */
    public void serveStaleReads() {
        servesStaleReads = true;
    }

    /** Simulates a restarted node whose unapplied log may revoke any grant. */
    public void mayRevokeGrants() {
        mayBeRevoked = true;
    }

    @Override
    public Optional<String> notReadyReason() {
        return notReadyReason;
    }

    @Override
    public Optional<String> divergence() {
        return divergence;
    }

    @Override
    public boolean servesStaleReads() {
        return servesStaleReads;
    }

    @Override
    public boolean mayBeRevoked(Permissions rights) {
        return mayBeRevoked;
    }
}
