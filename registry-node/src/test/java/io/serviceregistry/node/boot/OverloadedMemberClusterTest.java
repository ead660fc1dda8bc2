package io.serviceregistry.node.boot;

import static io.serviceregistry.node.testkit.NodeProcessSteps.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a follower with a blocked event loop. {@code registry-bench fleet} causes the overload with real clients. */
class OverloadedMemberClusterTest {

    private static final InstanceKey KEY =
            InstanceKey.newBuilder().setService("orders").setInstanceId("a").build();

    private final Map<String, PortQuotas> quotas = new ConcurrentHashMap<>();
    private final ScheduledExecutorService eventLoop = Executors.newSingleThreadScheduledExecutor();
    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final NodeTestHooks hooks = new NodeTestHooks() {
        @Override
        public PortQuotas quotas(NodeConfig config, Clock clock) {
            return quotas.computeIfAbsent(config.node().id(), id -> PortQuotas.of(config, clock));
        }
    };

    @Test
    void expiryIsSuspendedUntilTheFollowerHasSentItsClientsAway(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(3, directory, InProcessCluster.QUICK_STOP, id -> hooks)) {
            String leader = await().atMost(TIMEOUT)
                    .until(
                            () -> cluster.admin("n1").status(StatusRequest.getDefaultInstance()),
                            status -> status.getReady()
                                    && !status.getHeader().getLeaderId().isEmpty())
                    .getHeader()
                    .getLeaderId();
            String follower = cluster.others(leader).get(0);
            var earlier = RegistrationServiceGrpc.newBlockingV2Stub(cluster.channel(follower))
                    .keepAlive();
            await().atMost(TIMEOUT).until(() -> isReady(cluster, follower));
            assertThat(renew(earlier)).isEqualTo(ErrorReason.ERROR_REASON_UNSPECIFIED);
            assertThat(renewOverHttp(cluster.http(follower))).isEqualTo(200);

            eventLoop.execute(unblocked::join);
            quotas.get(follower).clients().backlog().pacerOf(eventLoop);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(reasons(cluster)).contains("node " + follower + " is behind"));
            assertThat(
                            cluster.ids().stream()
                                    .flatMap(id -> cluster
                                            .admin(id)
                                            .status(StatusRequest.getDefaultInstance())
                                            .getOverloadedNodesList()
                                            .stream()))
                    .contains(follower);

            RegisterRequest.Builder request = RegisterRequest.newBuilder();
            request.getInstanceBuilder().setKey(KEY).getLeaseBuilder().setTtlMillis(1_000);
            RegistrationServiceGrpc.newBlockingStub(cluster.channel("n1")).register(request.build());
            await().atMost(TIMEOUT).until(() -> !isReady(cluster, follower));
            assertThat(instance(cluster).getLapses()).isZero();
            assertThat(renew(earlier)).isEqualTo(ErrorReason.ERROR_REASON_NOT_READY);
            assertThatThrownBy(earlier::read).hasMessageContaining("behind with its clients");
            assertThat(renew(RegistrationServiceGrpc.newBlockingV2Stub(cluster.channel(follower))
                            .keepAlive()))
                    .as("a client that has no other node")
                    .isEqualTo(ErrorReason.ERROR_REASON_UNSPECIFIED);
            assertThat(renewOverHttp(cluster.http(follower))).isEqualTo(503);
            assertThat(renewOverHttp(cluster.http(follower))).isEqualTo(200);

            unblocked.complete(true);

            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(instance(cluster).getLapses()).isOne());
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(reasons(cluster)).isEmpty());
            await().atMost(TIMEOUT).until(() -> isReady(cluster, follower));
        } finally {
            unblocked.complete(true);
            eventLoop.shutdown();
        }
    }

    private static ErrorReason renew(BlockingClientCall<KeepAliveRequest, KeepAliveResponse> stream)
            throws InterruptedException, StatusException {
        stream.write(KeepAliveRequest.newBuilder().addLeaseIds(1).build());
        return stream.read().getError();
    }

    private int renewOverHttp(String url) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/v1/leases:renew"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"lease_ids\": [1]}"))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    private static boolean isReady(InProcessCluster cluster, String id) {
        return cluster.admin(id).status(StatusRequest.getDefaultInstance()).getReady();
    }

    private static String reasons(InProcessCluster cluster) {
        return cluster.ids().stream()
                .map(id -> cluster.admin(id)
                        .status(StatusRequest.getDefaultInstance())
                        .getExpirySuspendedReason())
                .collect(Collectors.joining());
    }

    private static Instance instance(InProcessCluster cluster) {
        return DiscoveryServiceGrpc.newBlockingStub(cluster.channel("n1"))
                .getInstance(GetInstanceRequest.newBuilder().setKey(KEY).build())
                .getInstance();
    }
}
