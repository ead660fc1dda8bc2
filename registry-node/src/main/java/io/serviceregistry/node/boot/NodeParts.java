package io.serviceregistry.node.boot;

import io.serviceregistry.checks.AddressRule;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.connection.Rooms;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.raft.RaftSettings;
import io.serviceregistry.node.raft.RaftSurroundings;
import io.serviceregistry.node.raft.RatisNode;
import io.serviceregistry.node.replication.ReadBarrier;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.service.Action;
import io.serviceregistry.node.service.Caller;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;

/**
 * Lets tests observe or replace components of a node, for example to verify that a deliberately broken one is detected. Production always
 * uses {@link #STANDARD}.
 */
interface NodeParts {
    NodeParts STANDARD = new NodeParts() {};

    /** Creates the node's Raft member. */
    default RatisNode raft(RaftSettings settings, RaftSurroundings surroundings) throws IOException {
        return new RatisNode(settings, surroundings);
    }

    /** Returns the highest feature level that the node supports. */
    default int supportedLevel() {
        return FeatureLevel.NEWEST;
    }

    /** Called whenever an API operation requests admission for an action. */
    default void atTheGate(Caller caller, Action action) {}

    /** Returns the connection limits of the node's ports. */
    default Rooms rooms(NodeConfig config, Clock clock) {
        return Rooms.of(config, clock);
    }

    /** Returns the rule for the addresses that health check probes may connect to. */
    default AddressRule reach(AddressRule configured) {
        return configured;
    }

    /** Returns the replicator to which the write path proposes log entries. */
    default Replicator replicator(RatisNode raft, Views views) {
        return raft.replicator();
    }

    /** Returns the read barrier that linearizable client reads wait for. */
    default ReadBarrier readBarrier(RatisNode raft, Views views, ReadBarrier standard) {
        return standard;
    }
}
