package io.serviceregistry.bench.robustness.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.bench.cluster.NetworkNamespaces;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.lock.DistributedLock;
import io.serviceregistry.client.lock.LockSpec;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.testkit.MemberAddresses;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.TcpProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients that know only a TCP load balancer, whose node is partitioned from the other nodes but keeps responding. */
class LeaderlessNodeClusterTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    @BeforeAll
    static void requireNamespaces() {
        assumeThat(NetworkNamespaces.unavailableReason())
                .as("SKIPPED: partitions need network namespaces")
                .isEmpty();
    }

    @Test
    void clientsLeaveAPartitionedFollowerEvenIfTheyOnlyWatchOrReadStaleData() throws Exception {
        try (NetworkNamespaces network = NetworkNamespaces.create(3);
                NodeProcesses nodes =
                        NodeProcesses.planned(3, directory, network).withHttp(3).startAndAwait();
                RegistryClient direct =
                        RegistryClient.builder().addresses(nodes.addresses()).build()) {
            String leader = await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(RegistryException.class)
                    .until(
                            () -> direct.discover(ServiceQuery.of("orders"))
                                    .header()
                                    .leaderId(),
                            id -> !id.isEmpty());
            MemberAddresses follower = nodes.member(leader.equals("n1") ? "n2" : "n1");
            await().atMost(TIMEOUT)
                    .until(() -> AdminCalls.of(direct)
                            .at(follower.grpc())
                            .call(AdminServiceGrpc.getStatusMethod())
                            .getReady());
            try (TcpProxy grpc = balancer(follower.host(), follower.grpcPort());
                    TcpProxy http = balancer(follower.host(), follower.httpPort());
                    RegistryClient client = RegistryClient.builder()
                            .addresses("127.0.0.1:" + grpc.address().getPort())
                            .learnMembers(false)
                            .build();
                    PassiveClient passive = new PassiveClient(grpc, http);
                    PassiveClient renewing = new PassiveClient(grpc, http)) {
                Registration registration = client.keepRegistered(InstanceSpec.of("orders", "a", "http://h:1"));
                registration.awaitRegistered(TIMEOUT);
                ServiceView view = client.view(ViewQuery.of("orders"));
                view.awaitSynced(TIMEOUT);
                DistributedLock lock = client.locks().acquire(LockSpec.of("job"));
                assertThat(passive.grpcNode()).isEqualTo(follower.id());
                assertThat(renewing.staleRead()).contains(nodeField(follower.id()));
                assertThat(passive.staleRead()).contains(nodeField(follower.id()));
                MemberAddresses next = nodes.member(leader);
                grpc.route(new InetSocketAddress(next.host(), next.grpcPort()));
                http.route(new InetSocketAddress(next.host(), next.httpPort()));

                network.isolate(follower.id());

                renewing.renewUntilTheStreamIsClosed();
                assertThat(renewing.grpcNode()).isEqualTo(leader);
                assertThat(renewing.renewOverHttp()).containsAnyOf("NO_LEADER", nodeField(leader));
                assertThat(renewing.staleRead()).contains(nodeField(leader));
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(passive.staleRead()).contains(nodeField(leader)));
                assertThat(passive.watchClosed)
                        .succeedsWithin(TIMEOUT)
                        .asString()
                        .contains("cut off from the cluster");
                assertThat(passive.grpcNode()).isEqualTo(leader);
                direct.register(InstanceSpec.of("orders", "b", "http://h:2"));
                long renewals = registration.counters().renewals();
                await().atMost(TIMEOUT).untilAsserted(() -> {
                    assertThat(view.current().all()).hasSize(2);
                    assertThat(registration.counters().renewals()).isGreaterThan(renewals);
                });
                assertThat(registration.counters().recoveries()).isZero();
                assertThat(lock.isHeld()).isTrue();
            }
        }
    }

    private static String nodeField(String id) {
        return "\"node_id\":\"" + id + '"';
    }

    private static TcpProxy balancer(String host, int port) {
        return new TcpProxy(new InetSocketAddress("127.0.0.1", 0), new InetSocketAddress(host, port));
    }

    /** Reconnects only if the node makes it, as the libraries of release 1.1.0 do. */
    private static final class PassiveClient implements AutoCloseable {
        final CompletableFuture<Throwable> watchClosed = new CompletableFuture<>();
        private final Queue<WatchResponse> watched = new ConcurrentLinkedQueue<>();
        private final HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        private final ManagedChannel channel;
        private final String url;

        PassiveClient(TcpProxy grpc, TcpProxy rest) {
            url = "http://127.0.0.1:" + rest.address().getPort();
            channel = NettyChannelBuilder.forAddress("127.0.0.1", grpc.address().getPort())
                    .usePlaintext()
                    .build();
            DiscoveryServiceGrpc.newStub(channel)
                    .watch(
                            WatchRequest.newBuilder().addServices("orders").build(),
                            observer(watched::add, watchClosed));
            await().atMost(TIMEOUT).until(() -> watched.stream().anyMatch(WatchResponse::hasSynced));
        }

        String grpcNode() {
            return AdminServiceGrpc.newBlockingStub(channel)
                    .status(StatusRequest.getDefaultInstance())
                    .getHeader()
                    .getNodeId();
        }

        void renewUntilTheStreamIsClosed() {
            CompletableFuture<Throwable> closed = new CompletableFuture<>();
            StreamObserver<KeepAliveRequest> stream =
                    RegistrationServiceGrpc.newStub(channel).keepAlive(observer(response -> {}, closed));
            await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).until(() -> {
                stream.onNext(KeepAliveRequest.newBuilder().addLeaseIds(1).build());
                return closed.isDone();
            });
            assertThat(closed.join()).hasMessageContaining("NO_LEADER");
        }

        String staleRead() throws IOException, InterruptedException {
            return send(request("/v1/namespaces/default/services/orders/instances?read.consistency=local"));
        }

        String renewOverHttp() throws IOException, InterruptedException {
            return send(request("/v1/leases:renew").POST(HttpRequest.BodyPublishers.ofString("{\"lease_ids\": [1]}")));
        }

        @Override
        public void close() {
            channel.shutdownNow();
        }

        private HttpRequest.Builder request(String path) {
            return HttpRequest.newBuilder(URI.create(url + path)).timeout(TIMEOUT);
        }

        private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }

        private static <T> StreamObserver<T> observer(Consumer<T> messages, CompletableFuture<Throwable> closed) {
            return new StreamObserver<>() {
                @Override
                public void onNext(T message) {
                    messages.accept(message);
                }

                @Override
                public void onError(Throwable error) {
                    closed.complete(error);
                }

                @Override
                public void onCompleted() {}
            };
        }
    }
}
