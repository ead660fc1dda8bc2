package io.serviceregistry.cli.agent.consul.upstream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.http.HttpMethod;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.proto.v1.AccessMode;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.ListMembersRequest;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.ReplicaStatus;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests where heartbeats go if the agent is given a load balancer. Scripted servers play the load balancer and the node behind it. */
@Timeout(120)
class UpstreamNodeFinderIntegrationTest {
    private static final String BALANCER_HOST = "127.0.0.1";
    private static final String NODE_HOST = "127.0.0.2";
    private static final String LEADER = NODE_HOST + ":1";

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ConsulUpstream upstream =
            new ConsulUpstream(loops.next(), new SystemCliClock(), new AgentIdentity(null, null, ""), "web-1");
    private final ScriptedAdminService admin = new ScriptedAdminService();
    private ScriptedConsulApi balancer;
    private ScriptedConsulApi node;
    private Server grpc;
    private RegistryClient client;
    private UpstreamNodeFinder finder;

    @BeforeEach
    void start() throws IOException {
        balancer = new ScriptedConsulApi(BALANCER_HOST, 0);
        node = new ScriptedConsulApi(NODE_HOST, balancer.port());
        grpc = NettyServerBuilder.forAddress(new InetSocketAddress(BALANCER_HOST, 0))
                .addService(admin)
                .build()
                .start();
        String address = BALANCER_HOST + ":" + grpc.getPort();
        client = RegistryClient.builder().addresses(address).build();
        finder = new UpstreamNodeFinder(client, List.of(address), List.of(), upstream);
    }

    @AfterEach
    void stop() {
        client.close();
        grpc.shutdownNow();
        List.of(balancer, node).forEach(api -> api.server.stop(0));
        var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Test
    void heartbeatsGoToAVoterUntilASlowLoadBalancerResponds() {
        node.leader.complete(LEADER);

        assertThat(finder.refresh()).isFalse();
        assertThat(heartbeat()).isEqualTo(node.success());
        assertThat(finder.advice()).isEmpty();

        balancer.leader.complete(LEADER);
        await().until(finder::needsRefresh);
        assertThat(finder.refresh()).isTrue();
        assertThat(heartbeat()).isEqualTo(balancer.success());
        assertThat(finder.needsRefresh()).isFalse();
    }

    @Test
    void anAgentDoesNotGoPastASlowLoadBalancerForReplicas() {
        admin.replica = true;
        node.leader.complete(LEADER);
        var unused = balancer.leader.completeOnTimeout(LEADER, 3_500, TimeUnit.MILLISECONDS);

        finder.refresh();

        assertThat(heartbeat()).isEqualTo(balancer.success());
        assertThat(node.requests).hasValue(0);
    }

    @Test
    void heartbeatsGoToAVoterWithAWarningIfAnotherClusterRespondsAtTheNodesPort() {
        balancer.leader.complete("another-cluster:1");
        node.leader.complete(LEADER);

        await().until(() -> !finder.refresh() && finder.advice().contains("--consul-servers"));

        assertThat(heartbeat()).isEqualTo(node.success());
    }

    @Test
    void aLoadBalancerForReplicasAtAnotherPortMustBeConfigured() throws IOException {
        admin.replica = true;
        balancer.leader.complete("another-cluster:1");
        var shifted = new ScriptedConsulApi(BALANCER_HOST, 0);
        shifted.leader.complete(LEADER);
        try {
            assertThat(finder.refresh()).isFalse();

            ConsulReply reply = heartbeat();
            assertThat(reply.status()).isEqualTo(500);
            assertThat(reply.body()).contains(BALANCER_HOST + ":" + node.port(), "--consul-servers");

            List<String> servers = List.of(BALANCER_HOST + ":" + shifted.port());
            assertThat(new UpstreamNodeFinder(client, List.of(), servers, upstream).refresh())
                    .isTrue();
            assertThat(heartbeat()).isEqualTo(shifted.success());
        } finally {
            shifted.server.stop(0);
        }
    }

    /** With access control, a node that knows a leader returns its own address to a caller without permissions. */
    @ParameterizedTest
    @CsvSource({"ACCESS_MODE_OPEN," + LEADER, "ACCESS_MODE_CLOSED," + NODE_HOST + ":2"})
    void heartbeatsLeaveALoadBalancerWhileItLeadsToANodeWithoutALeader(AccessMode mode, String leader) {
        admin.accessMode = mode;
        node.leader.complete(leader);
        balancer.leader.complete("");
        await().until(finder::refresh);
        assertThat(heartbeat().status()).isEqualTo(500);

        assertThat(finder.needsRefresh()).isTrue();
        finder.refresh();
        assertThat(heartbeat()).isEqualTo(node.success());

        balancer.leader.obtrudeValue(leader);
        assertThat(finder.refresh()).isTrue();
        assertThat(heartbeat()).isEqualTo(balancer.success());
    }

    private ConsulReply heartbeat() {
        return upstream.call(UpstreamRequest.of(
                        HttpMethod.PUT, "agent/heartbeat", "", ConsulCredential.AGENT, Duration.ofSeconds(5)))
                .join();
    }

    /** Responds at the load balancer's gRPC port as a voter or a replica. */
    private final class ScriptedAdminService extends AdminServiceGrpc.AdminServiceImplBase {
        volatile boolean replica;
        volatile AccessMode accessMode = AccessMode.ACCESS_MODE_OPEN;

        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
            out.onNext(statusOf(replica ? "r1" : "n1").build());
            out.onCompleted();
        }

        @Override
        public void listMembers(ListMembersRequest request, StreamObserver<ListMembersResponse> out) {
            String nodeGrpc = NODE_HOST + ":" + grpc.getPort();
            StatusResponse.Builder status = statusOf("n1");
            if (replica) {
                status.addReplicas(ReplicaStatus.newBuilder().setNodeId("r1").setGrpcAddress(nodeGrpc));
            }
            out.onNext(ListMembersResponse.newBuilder()
                    .addMembers(Member.newBuilder()
                            .setNodeId("n1")
                            .setGrpcAddress(replica ? "" : nodeGrpc)
                            .setRaftAddress(LEADER)
                            .setStatus(status))
                    .build());
            out.onCompleted();
        }

        private StatusResponse.Builder statusOf(String nodeId) {
            return StatusResponse.newBuilder()
                    .setHeader(ResponseHeader.newBuilder().setNodeId(nodeId))
                    .setAccessMode(accessMode)
                    .setConsulAddress(NODE_HOST + ":" + node.port());
        }
    }

    /** Sends no response until {@code leader} completes. Heartbeats fail if it is empty. */
    private static final class ScriptedConsulApi {
        final CompletableFuture<String> leader = new CompletableFuture<>();
        final AtomicInteger requests = new AtomicInteger();
        final HttpServer server;

        ScriptedConsulApi(String host, int port) throws IOException {
            server = HttpServer.create(new InetSocketAddress(host, port), 0);
            server.createContext("/", exchange -> {
                requests.incrementAndGet();
                var unused = leader.thenAccept(address -> respond(exchange, address));
            });
            server.start();
        }

        int port() {
            return server.getAddress().getPort();
        }

        ConsulReply success() {
            return new ConsulReply(200, server.getAddress().toString());
        }

        private void respond(HttpExchange exchange, String leaderAddress) {
            ConsulReply reply = leaderAddress.isEmpty() ? new ConsulReply(500, "timed out") : success();
            if (exchange.getRequestURI().getPath().equals("/v1/status/leader")) {
                reply = new ConsulReply(200, '"' + leaderAddress + '"');
            }
            try (exchange) {
                exchange.sendResponseHeaders(reply.status(), 0);
                exchange.getResponseBody().write(reply.body().getBytes(UTF_8));
            } catch (IOException expected) {
                // The agent has stopped waiting.
            }
        }
    }
}
