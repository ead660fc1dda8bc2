package io.serviceregistry.node.boot;

import io.serviceregistry.checks.AddressFilter;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.membership.MembershipRecord;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.raft.RaftDependencies;
import io.serviceregistry.node.raft.RaftSettings;
import io.serviceregistry.node.raft.RatisNode;
import io.serviceregistry.node.replication.FeatureLevelSupport;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.read.ReadBarrier;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.time.Duration;

/**
 * Lets tests observe or replace components of a node, for example to verify that a deliberately broken one is detected. Production always
 * uses {@link #STANDARD}.
 */
interface NodeTestHooks {
    NodeTestHooks STANDARD = new NodeTestHooks() {};

    /** Creates the node's Raft member. */
    default RatisNode raft(RaftSettings settings, RaftDependencies surroundings) throws IOException {
        return new RatisNode(settings, surroundings);
    }

    /** Returns the highest feature level that the node supports. */
    default int supportedLevel() {
        return FeatureLevel.NEWEST;
    }

    /** Returns how long the node runs before it lets the feature level rise. */
    default Duration rollbackPeriod() {
        return FeatureLevelSupport.ROLLBACK_PERIOD;
    }

    /** Returns whether the node counts the generations of its data directory, and names the directory in the Raft id of a new member. */
    default boolean identifiesDirectories() {
        return true;
    }

    /** Returns the hash that identifies the bootstrap of the node's cluster. */
    default String bootstrapHash(MembershipRecord record) {
        return record.bootstrapHash();
    }

    /** Called at startup before the node opens its client ports, while Raft starts on another thread. */
    default void beforeClientPorts() {}

    /** Called whenever an API operation requests admission for an action. */
    default void onAdmission(ApiCaller caller, ApiRequestKind action) {}

    /** Returns the connection limits of the node's ports. */
    default PortQuotas quotas(NodeConfig config, Clock clock) {
        return PortQuotas.of(config, clock);
    }

    /** Returns the rule for the addresses that health check probes may connect to. */
    default AddressFilter probeAddressRule(AddressFilter configured) {
        return configured;
    }

    /** Returns the replicator to which the write path proposes log entries. */
    default Replicator replicator(RatisNode raft, ViewPublisher views) {
        return raft.replicator();
    }

    /** Returns the read barrier that linearizable client reads wait for. */
    default ReadBarrier readBarrier(RatisNode raft, ViewPublisher views, ReadBarrier standard) {
        return standard;
    }
}
