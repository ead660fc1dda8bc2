package io.serviceregistry.node.testkit;

import io.serviceregistry.node.api.cluster.NodeReadiness;
import io.serviceregistry.node.core.access.Permissions;
import java.util.Optional;

/** A fake of a node's readiness to serve, controlled by the test. Initially ready. */
public final class ManualReadiness implements NodeReadiness {
    private volatile Optional<String> notReadyReason = Optional.empty();
    private volatile Optional<String> divergence = Optional.empty();

    /** Sets the reason why the node is not ready, or makes it ready if the reason is empty. */
    public void notReady(Optional<String> reason) {
        notReadyReason = reason;
    }

    /** Marks the node's state as diverged, with the given description. */
    public void diverges(String description) {
        divergence = Optional.of(description);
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
        return false;
    }

    @Override
    public boolean mayBeRevoked(Permissions rights) {
        return false;
    }
}
