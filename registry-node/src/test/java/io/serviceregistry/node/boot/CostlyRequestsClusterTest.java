package io.serviceregistry.node.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.serviceregistry.node.protocol.consul.ConsulPermissionTable;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.protocol.xds.XdsServer;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.RawGrpcCall;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.testkit.Team;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.testkit.MemberAddresses;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeJvmCommand;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the costliest input for every RPC and HTTP route from 16 connections at once, to a node with the smallest recommended heap on a
 * large host. The node must stay up, serve lookups meanwhile, and report none of the input as its own error. RPCs come from the service
 * definitions, and routes from the permission tables, which must be complete. {@code -Dnode.checkout=FOLDER} tests another build.
 */
@LongForm
@SuppressWarnings("NullAway.Init") // initialized in @BeforeEach
class CostlyRequestsClusterTest {
    private static final int CONNECTIONS = 16;

    /** The time after which the caller of a costly request disconnects. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** Far above the time of a lookup on a busy machine, and far below that of the costly requests together. */
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(10);

    private static final Set<Status.Code> SERVER_ERRORS =
            Set.of(Status.Code.UNKNOWN, Status.Code.INTERNAL, Status.Code.UNIMPLEMENTED);

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** A node on loopback needs no {@code insecure} setting, and the builds that lack it would reject its variable. */
    private static final NodeEnvironment LOOPBACK_ONLY = new NodeEnvironment() {
        @Override
        public String host(String nodeId) {
            return NodeEnvironment.LOOPBACK.host(nodeId);
        }

        @Override
        public List<String> command(String nodeId, List<String> command) {
            return Stream.concat(Stream.of("env", "-u", "REGISTRY_INSECURE"), command.stream())
                    .toList();
        }
    };

    private final ExecutorService senders = Executors.newFixedThreadPool(CONNECTIONS);
    private NodeProcesses nodes;
    private MemberAddresses node;
    private List<ManagedChannel> channels = List.of();
    private int lookups;
    private final List<String> faults = new ArrayList<>();

    /** The shapes that have caused an outage. They are not sent again, because each outage costs a restart. */
    private final Set<String> harmfulShapes = new HashSet<>();

    @BeforeEach
    void start(@TempDir Path directory) {
        String checkout = System.getProperty("node.checkout");
        NodeJvmCommand java = (checkout == null
                        ? NodeJvmCommand.forTests()
                        : NodeJvmCommand.ofCheckout(Path.of(checkout)).withFastStartFlags())
                .plusFlags(List.of("-Xmx256m", "-XX:ActiveProcessorCount=32"));
        nodes = new NodeProcesses("test", 1, directory, java, LOOPBACK_ONLY) {}.withHttp(1)
                .withSettings(id ->
                        "consul: {enabled: true}\neureka: {enabled: true}\nxds: {enabled: true}\nkv: {enabled: true}\n")
                .startAndAwait();
        node = nodes.member("n1");
        channels = Stream.generate(() -> NettyChannelBuilder.forAddress(node.host(), node.grpcPort())
                        .usePlaintext()
                        .build())
                .limit(CONNECTIONS + 1)
                .toList();
        awaitBystander();
    }

    @AfterEach
    void stop() {
        senders.shutdownNow();
        channels.forEach(ManagedChannel::shutdownNow);
        nodes.close();
    }

    @Test
    void survivesTheCostliestMessagesOfEveryRpc() throws Exception {
        Map<String, Descriptor> methods = methods();
        SeededProperty.checkOnCluster(getClass(), seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            methods.forEach((method, type) -> CostlyMessages.of(type, random).forEach((shape, message) -> {
                CallOptions options =
                        random.nextInt(4) == 0 ? CallOptions.DEFAULT : CallOptions.DEFAULT.withCompression("gzip");
                sendWhileLookingUp(
                                method,
                                shape,
                                connection -> RawGrpcCall.send(
                                                channels.get(connection),
                                                method,
                                                options.withDeadlineAfter(PATIENCE.toMillis(), TimeUnit.MILLISECONDS),
                                                message)
                                        .join()
                                        .getCode())
                        .stream()
                        .filter(SERVER_ERRORS::contains)
                        .findAny()
                        .ifPresent(code -> faults.add(method + " with " + shape + ": " + code));
            }));
            assertThat(faults).isEmpty();
        });
    }

    @Test
    void survivesTheCostliestReadsOfEveryRoute() throws Exception {
        String metadata = IntStream.range(0, 16)
                .mapToObj(i -> "\"k%d\":\"%s\"".formatted(i, "a".repeat(500)))
                .collect(Collectors.joining(","));
        for (int i = 1; i <= 200; i++) {
            register(Team.OWN, i, metadata);
        }

        sendToRoutes(true);
    }

    @Test
    void survivesTheCostliestWritesOfEveryRoute() {
        sendToRoutes(false);
    }

    private static Map<String, Descriptor> methods() throws Exception {
        Map<String, Descriptor> methods = new TreeMap<>(Map.of(XdsServer.METHOD, DiscoveryRequest.getDescriptor()));
        try (GrpcApiFixture api = GrpcApiFixture.open()) {
            List<MethodDescriptor<?, ?>> all = Stream.concat(
                            api.services.stream()
                                    .map(service -> service.bindService().getServiceDescriptor()),
                            Stream.of(HealthGrpc.getServiceDescriptor(), ServerReflectionGrpc.getServiceDescriptor()))
                    .<MethodDescriptor<?, ?>>flatMap(service -> service.getMethods().stream())
                    .toList();
            for (MethodDescriptor<?, ?> method : all) {
                Message request =
                        (Message) ((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype();
                methods.put(method.getFullMethodName(), request.getDescriptorForType());
            }
        }
        return methods;
    }

    private void sendToRoutes(boolean reads) {
        List<String[]> routes = Stream.concat(
                        RoutePermissionTable.rows().stream().map(RoutePermissionTable.Row::request),
                        ConsulPermissionTable.requests().stream())
                .map(request -> RoutePermissionTable.parse(Team.own().expand(request)))
                .filter(request -> request[0].equals("GET") == reads)
                .toList();
        SeededProperty.checkOnCluster(getClass(), seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            for (String[] route : routes) {
                CostlyHttpRequests.of(route[0], route[1], route[2], random)
                        .forEach((shape, request) -> sendWhileLookingUp(
                                route[0] + ' ' + route[1], shape, connection -> send(request, connection)));
            }
            assertThat(faults).isEmpty();
        });
    }

    /** Sends a request from every connection, looks up a service meanwhile and afterwards, and returns the outcomes. Records any fault. */
    private <T> List<T> sendWhileLookingUp(String target, String shape, IntFunction<T> request) {
        if (harmfulShapes.contains(shape)) {
            return List.of();
        }
        String description = target + " with " + shape;
        int logged = nodes.log("n1").length();
        List<CompletableFuture<T>> outcomes = IntStream.range(0, CONNECTIONS)
                .mapToObj(connection -> CompletableFuture.supplyAsync(() -> request.apply(connection), senders))
                .toList();
        String outage = null;
        try {
            lookUp();
            outcomes.forEach(CompletableFuture::join);
            lookUp();
        } catch (Exception | AssertionError e) {
            outage = (nodes.isRunning("n1") ? "a lookup failed: " : "the node ended: ") + e;
            faults.add(description + ": " + outage);
        }
        nodes.log("n1")
                .substring(logged)
                .lines()
                .filter(line -> line.contains("Error") || line.contains(" ERROR "))
                .findFirst()
                .ifPresent(line -> faults.add(description + ": the node logged " + line));
        if (outage != null) {
            harmfulShapes.add(shape);
            nodes.kill("n1");
            nodes.start("n1");
            awaitBystander();
        }
        return outcomes.stream().map(CompletableFuture::join).toList();
    }

    private void awaitBystander() {
        await().atMost(Duration.ofMinutes(2)).ignoreExceptions().untilAsserted(() -> {
            register("bystander", 0, "");
            channels.forEach(ManagedChannel::resetConnectBackoff);
            lookUp();
        });
    }

    /** Looks up the bystander through gRPC, and through the Consul API with a filter that no cache has seen. */
    private void lookUp() throws Exception {
        assertThat(DiscoveryServiceGrpc.newBlockingStub(channels.get(CONNECTIONS))
                        .withDeadlineAfter(LOOKUP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .discover(DiscoverRequest.newBuilder()
                                .setService("bystander")
                                .build())
                        .getInstancesCount())
                .isOne();
        assertThat(call("GET", "/v1/health/service/bystander?filter=Service.ID!=" + lookups++, ""))
                .contains("\"Service\":\"bystander\"");
    }

    private void register(String service, int number, String metadata) throws Exception {
        call("PUT", "/v1/catalog/register", """
                {"Node": "h%d", "Address": "127.1.0.%d", "Service": {"Service": "%s", "Port": 9, "Meta": {%s}}}""".formatted(number, number, service, metadata));
    }

    private String call(String method, String target, String body) throws Exception {
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(URI.create("http://" + node.host() + ':' + node.httpPort() + target))
                        .timeout(LOOKUP_TIMEOUT)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    /** Sends a request on a new connection, and returns true if the response started in time. */
    private boolean send(CostlyHttpRequests.Request request, int connection) {
        byte[] body = request.body().bytes();
        String head = "%s %s HTTP/1.1\r\nHost: %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n%s\r\n"
                .formatted(
                        request.method(),
                        request.target().apply(connection),
                        node.host(),
                        body.length,
                        request.header());
        try (Socket socket = new Socket(node.host(), node.httpPort())) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.setSoLinger(true, 0); // thousands of sockets in TIME_WAIT would use up the ports
            OutputStream out = socket.getOutputStream();
            out.write(head.getBytes(UTF_8));
            out.write(body);
            return socket.getInputStream().read() >= 0;
        } catch (IOException lateOrRejected) {
            return false;
        }
    }
}
