package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.cluster.ReadinessPolicy;
import io.serviceregistry.node.consistency.DigestMismatch;
import io.serviceregistry.node.engine.RegistryEngine;
import io.serviceregistry.node.net.limits.ClientShedding;
import io.serviceregistry.node.raft.ThreadWatchdog;
import io.serviceregistry.node.replication.ConsensusView;
import java.util.Optional;
import java.util.OptionalLong;

/** Provides the facts that a node's readiness is derived from. */
record NodeConditions(
        RoleConditions role,
        ConsensusView consensus,
        ThreadWatchdog stalls,
        ClientShedding shedding,
        RegistryEngine engine)
        implements ReadinessPolicy.Conditions {
    @Override
    public boolean isAlive() {
        return role.isAlive();
    }

    @Override
    public boolean isRepairing() {
        return role.isRepairing();
    }

    @Override
    public boolean isRestoring() {
        return engine.state().views().current().locks().fence().restoring();
    }

    @Override
    public int featureLevel() {
        return engine.state().views().current().featureLevel();
    }

    @Override
    public Optional<DigestMismatch> divergence() {
        return engine.state().verifier().divergence();
    }

    @Override
    public Optional<String> stall() {
        return stalls.stall();
    }

    @Override
    public boolean shedsClients() {
        return shedding.sinceNanos().isPresent();
    }

    @Override
    public OptionalLong lastBarrierNanos() {
        return role.isAnnounced() ? engine.barrier().succeededAtNanos() : OptionalLong.empty();
    }

    @Override
    public boolean storesPermissions() {
        return role.storesState();
    }

    @Override
    public Optional<String> logProblem() {
        return role.logProblem();
    }

    /** Returns the time since which this node may be isolated if no leader is known, or else empty. */
    OptionalLong leaderlessSinceNanos() {
        OptionalLong barrier = lastBarrierNanos(); // empty until Raft has started
        return barrier.isPresent() && consensus.leaderId().isEmpty()
                ? OptionalLong.of(role.isolatedSinceNanos(barrier.getAsLong()))
                : OptionalLong.empty();
    }
}
