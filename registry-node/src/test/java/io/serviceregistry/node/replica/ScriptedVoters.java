package io.serviceregistry.node.replica;

import static org.awaitility.Awaitility.await;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.NodeAddresses;
import io.serviceregistry.node.peer.PeerGrpcClient;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import io.serviceregistry.proto.peer.v1.ReplicaReportResponse;
import io.serviceregistry.proto.v1.NodeRole;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;

/** Three voters behind one loopback port, whose responses a test scripts, and the parts of a replica that call them. n1 leads. */
final class ScriptedVoters implements AutoCloseable {
    static final List<String> IDS = List.of("n1", "n2", "n3");
    static final String REPLICA = "replica:r1";
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    final ManualClock clock = new ManualClock();
    final RecordingFaultHandler faults = new RecordingFaultHandler();
    final FollowedCluster cluster = newCluster(IDS);
    final VoterTracker tracker = new VoterTracker(cluster, faults, clock);
    final PeerGrpcClient peers;
    private final Server server;

    ScriptedVoters(BindableService... services) {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .directExecutor();
        Stream.of(services).forEach(builder::addService);
        try {
            server = builder.build().start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        cluster.setVoters(IDS.stream().map(id -> member(id, address())).toList());
        peers = cluster.newClient(REPLICA, PlaintextFixtures.TLS, clock);
        // Connects now, so that loading gRPC does not count against the timeouts of the code under test.
        IDS.forEach(id -> peers.announceStop(id, TIMEOUT).join());
    }

    /** Returns a cluster with the id "test", whose voters have no addresses. */
    static FollowedCluster newCluster(List<String> ids) {
        return new FollowedCluster(
                new ClusterConfig("test", ids.stream().map(id -> member(id, "")).toList()));
    }

    static ClusterMember member(String id, String address) {
        return new ClusterMember(id, NodeAddresses.parse(port -> address));
    }

    /** Returns the response of a ready voter in term 1. */
    static ReplicaReportResponse.Builder ready(String id) {
        return ReplicaReportResponse.newBuilder()
                .setClusterId("test")
                .setBootstrapHash("own")
                .setReady(true)
                .setHasLeader(true)
                .setTerm(1)
                .setRole(id.equals("n1") ? NodeRole.NODE_ROLE_LEADER : NodeRole.NODE_ROLE_FOLLOWER);
    }

    static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(5)).atMost(TIMEOUT).untilAsserted(assertion);
    }

    String address() {
        return "127.0.0.1:" + server.getPort();
    }

    /** Lets the replica know that these voters are ready. */
    void respond(String... ids) {
        Stream.of(ids).forEach(id -> tracker.onResponse(id, ready(id).build(), 0));
    }

    @Override
    public void close() {
        peers.close();
        server.shutdownNow();
    }
}
