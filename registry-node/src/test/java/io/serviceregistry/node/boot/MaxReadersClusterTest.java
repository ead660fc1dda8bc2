package io.serviceregistry.node.boot;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.MessageLite;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.net.listener.FrozenClient;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.Endpoint;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.testkit.MemberAddresses;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeJvmCommand;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.BufferedReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a node with the heap that the manual recommends for 10,000 instances, all in one service and with the default lease TTL. Each test
 * opens the maximum number of readers of that service, first slow and then fast ones. The node must stay up and expire no lease.
 */
@LongForm
@Tag("soak")
@EnabledOnOs(OS.LINUX)
@SuppressWarnings("NullAway.Init") // initialized in @BeforeAll
class MaxReadersClusterTest {
    private static final int INSTANCES = 10_000;

    /** Number of connections to open, just below the limit of 8,192 for this heap size. */
    private static final int CONNECTIONS = 8_000;

    /** Number of HTTP/2 connections, and of streams on each. With this heap, 10,000 HTTP calls nearly fill the memory for open calls. */
    private static final int STREAMS = 100;

    /** Duration of the load. Long enough for slow readers to be disconnected and replaced by waiting ones. */
    private static final Duration LOAD = Duration.ofSeconds(8);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Queue<Long> LEASES = new ConcurrentLinkedQueue<>();
    private static final ScheduledExecutorService RENEWALS = Executors.newSingleThreadScheduledExecutor();

    private static NodeProcesses nodes;
    private static MemberAddresses node;
    private static ManagedChannel channel;
    private static int dnsPort;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        dnsPort = FreePorts.find(1).get(0);
        NodeJvmCommand java = NodeJvmCommand.forTests()
                .withFlags(List.of(
                        "-Xms256m",
                        "-Xmx256m",
                        "-XX:+UseG1GC",
                        "-XX:MaxGCPauseMillis=50",
                        "-XX:+ExitOnOutOfMemoryError"));
        nodes = new NodeProcesses("test", 1, directory, java, NodeEnvironment.LOOPBACK) {}.withHttp(1)
                .withSettings(id -> "consul: {enabled: true}\neureka: {enabled: true}\ndns: {enabled: true, port: %d}\n"
                        .formatted(dnsPort))
                .startAndAwait();
        node = nodes.member("n1");
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(get("/readyz").statusCode()).isEqualTo(200));
        channel = NettyChannelBuilder.forAddress(node.host(), node.grpcPort())
                .usePlaintext()
                .build();
        var unused = RENEWALS.scheduleWithFixedDelay(MaxReadersClusterTest::renew, 3, 3, TimeUnit.SECONDS);
        for (int from = 0; from < INSTANCES; from += 500) {
            var batch = IntStream.range(from, from + 500)
                    .mapToObj(
                            i -> RegistrationServiceGrpc.newFutureStub(channel).register(registration(i)))
                    .toList();
            Futures.allAsList(batch).get().forEach(registered -> LEASES.add(registered.getLeaseId()));
        }
    }

    @AfterAll
    static void stop() {
        RENEWALS.shutdownNow();
        nodes.close();
        channel.shutdownNow();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/watch?services=big",
                "/v1/watch:poll?services=big",
                "/v1/namespaces/default/services/big/instances",
                "/services/big/instances",
                "/prometheus/sd",
                "/v1/health/service/big",
                "/eureka/apps"
            })
    void http1(String path) throws Exception {
        assertSurvives(node.httpPort(), http1Request(path), CONNECTIONS);
    }

    @Test
    void eventStreamsOverHttp2() throws Exception {
        assertSurvives(
                node.httpPort(), FrozenClient.http2Requests("/v1/watch?services=big", new byte[0], STREAMS), STREAMS);
    }

    @Test
    void blockingQueriesThatOneChangeWakes() throws Exception {
        String path = "/v1/health/service/big?index=";
        for (boolean slow : List.of(true, false)) {
            String index =
                    get(path + "0").headers().firstValue("x-consul-index").orElseThrow();
            load(node.httpPort(), FrozenClient.http2Requests(path + index, new byte[0], STREAMS), STREAMS, slow, () -> {
                await().pollDelay(LOAD.dividedBy(2)).until(() -> true);
                var unused = RegistrationServiceGrpc.newBlockingStub(channel).register(withoutTtl(slow ? "a" : "b"));
            });
        }
    }

    @Test
    void grpcWatches() throws Exception {
        assertSurvivesGrpc(
                DiscoveryServiceGrpc.getWatchMethod(),
                WatchRequest.newBuilder().addServices("big").build());
    }

    @Test
    void grpcLookups() throws Exception {
        assertSurvivesGrpc(
                DiscoveryServiceGrpc.getDiscoverMethod(),
                DiscoverRequest.newBuilder().setService("big").build());
    }

    @Test
    void dnsOverTcp() throws Exception {
        assertSurvives(dnsPort, srvQuery("big").repeat(16).getBytes(US_ASCII), CONNECTIONS);
    }

    private static void assertSurvivesGrpc(MethodDescriptor<?, ?> method, MessageLite request) throws Exception {
        byte[] calls =
                FrozenClient.http2Requests('/' + method.getFullMethodName(), RawConnection.framed(request), STREAMS);
        assertSurvives(node.grpcPort(), calls, STREAMS);
    }

    private static void assertSurvives(int port, byte[] request, int connections) throws Exception {
        load(port, request, connections, true, () -> {});
        load(port, request, connections, false, () -> {});
    }

    private static void load(int port, byte[] request, int connections, boolean slow, Runnable connected)
            throws Exception {
        Path script = Path.of(
                MaxReadersClusterTest.class.getResource("/reader_crowd.py").toURI());
        Process readers = new ProcessBuilder(
                        "python3",
                        script.toString(),
                        "" + port,
                        "" + connections,
                        slow ? "slow" : "fast",
                        HexFormat.of().formatHex(firstRequest(port, connections)),
                        HexFormat.of().formatHex(request))
                .redirectErrorStream(true)
                .start();
        try {
            BufferedReader output = readers.inputReader();
            assertThat(output.readLine()).as(() -> nodes.log("n1")).isEqualTo("connected");
            connected.run();
            await().during(LOAD)
                    .atMost(LOAD.multipliedBy(2))
                    .untilAsserted(() -> assertThat(nodes.isRunning("n1"))
                            .as(() -> nodes.log("n1"))
                            .isTrue());
            assertThat(output.readLine()).isEqualTo("served");
        } finally {
            readers.destroyForcibly().waitFor();
        }
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            assertThat(get("/metrics").body())
                    .containsPattern("registry_response_memory_bytes\\S* 0.0")
                    .containsPattern("registry_responses_waiting\\S* 0.0")
                    .containsPattern("registry_watch_streams\\S* 0.0");
        });
        assertThat(nodes.log("n1")).doesNotContain("OutOfMemoryError", "OutOfDirectMemoryError");
        assertThat(get("/metrics").body()).containsPattern("registry_changes_total\\S*lapsed\\S* 0.0");
    }

    /**
     * Returns a small request that completes the handshake. HTTP/2 connections need none: they are too few to exceed the handshake limit.
     */
    private static byte[] firstRequest(int port, int connections) {
        if (connections < CONNECTIONS) {
            return new byte[0];
        }
        return port == dnsPort ? srvQuery("nil").getBytes(US_ASCII) : http1Request("/livez");
    }

    private static byte[] http1Request(String path) {
        return ("GET " + path + " HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n").getBytes(US_ASCII);
    }

    /** Returns a length-prefixed DNS SRV query for TCP. The service name must have three letters. */
    private static String srvQuery(String service) {
        return "\0\44\0\1\0\0\0\1\0\0\0\0\0\0\3" + service + "\7service\6consul\0\0\41\0\1";
    }

    /** Renews all leases without waiting for the response. A lost renewal shows up as an expired lease. */
    private static void renew() {
        var unused = RegistrationServiceGrpc.newFutureStub(channel)
                .renew(RenewRequest.newBuilder().addAllLeaseIds(LEASES).build());
    }

    private static RegisterRequest withoutTtl(String id) {
        RegisterRequest.Builder request = registration(0).toBuilder();
        request.getInstanceBuilder().getKeyBuilder().setInstanceId(id);
        request.getInstanceBuilder().getLeaseBuilder().setNoTtl(true);
        return request.build();
    }

    private static RegisterRequest registration(int number) {
        return RegisterRequest.newBuilder()
                .setInstance(InstanceSpec.newBuilder()
                        .setKey(InstanceKey.newBuilder().setService("big").setInstanceId("big-" + number))
                        .addEndpoints(Endpoint.newBuilder()
                                .setUri("http://10.0.%d.%d:8080".formatted(number >> 8 & 255, number & 255)))
                        .setZone("eu-1a")
                        .putMetadata("version", "1.2.3")
                        .putMetadata("team", "shop"))
                .build();
    }

    private static HttpResponse<String> get(String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.http() + path))
                .timeout(TIMEOUT)
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
