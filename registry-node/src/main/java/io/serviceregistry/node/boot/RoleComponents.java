package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.cluster.ClusterMembershipControl;
import io.serviceregistry.node.api.operation.ConsumerLister;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.engine.RegistryEngine;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.peer.PeerGrpcClient;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.read.ReadBarrier;
import io.serviceregistry.proto.v1.StatusResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The components through which a node gets the log and reaches the voters. {@link NodeComponents} adds the rest. The accessors are
 * thread-safe and do not block, and each step of the life cycle is called once.
 */
interface RoleComponents {
    ConsensusView consensus();

    ClusterTopology roster();

    PeerGrpcClient peers();

    RegistryEngine engine();

    /** Returns the barrier that the linearizable reads of clients wait for. */
    ReadBarrier clientBarrier();

    ClusterMembershipControl control();

    RoleConditions conditions();

    ConsumerLister.PeerReports consumers();

    /** Raises the feature level of a cluster whose upgrade is not finalized. */
    CompletableFuture<Void> finalizeUpgrade();

    /** Requests the status of a voter. */
    CompletableFuture<StatusResponse> statusOf(String nodeId, Duration timeout);

    /** Creates the servers for other nodes, without starting them. */
    List<ProtocolServer> newServers(NodeComponents node);

    void bindMetrics(NodeMetrics metrics);

    /** Starts to apply the log, and schedules the periodic tasks. May block while the state loads. */
    void start(NodeComponents node, BooleanSupplier stopping) throws IOException;

    /** Called once all ports are open. */
    default void onListening(NodeMetrics metrics) {}

    /** Begins the shutdown. The future completes when the work is done that runs beside the draining of requests. */
    CompletableFuture<Void> prepareToStop(Duration timeout);

    /** Blocks until another node leads or the timeout has elapsed, if this node is the leader. */
    default void transferLeadership(Duration timeout) {}

    /** Stops the background work, before the servers close. */
    default void stopTasks() {}

    void close() throws IOException, InterruptedException;
}
