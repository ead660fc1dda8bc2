package io.serviceregistry.node.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.AddMemberRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the example proxy configurations with real nginx and HAProxy. Only one of the three configured nodes is running. */
class ProxiesClusterTest {
    private static final Path EXAMPLES = Path.of("../cluster-config/proxies");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** An address of this machine that reaches a listener on all interfaces, but none on 127.0.0.1. */
    private static final String OTHER_ADDRESS = "127.0.0.2";

    @TempDir
    private static Path directory;

    private static InProcessCluster nodes;

    private final List<Integer> ports = FreePorts.find(2);
    private final HttpClient client = HttpClient.newHttpClient();

    @BeforeAll
    static void connect(@Shared SharedNode node) {
        nodes = node.nodes();
    }

    @Test
    void nginxForwardsRequestsAndStreams() throws Exception {
        requireInstalled("nginx", "-v");
        Path server = example("nginx.conf");
        // Wraps the example as Debian's nginx.conf would. Runs as root, because other users cannot read the test's
        // directory.
        String temporary = List.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi").stream()
                .map(kind -> kind + "_temp_path " + directory.resolve(kind) + ";\n")
                .collect(Collectors.joining());
        Path whole = Files.writeString(
                directory.resolve("whole.conf"),
                "user root;\ndaemon off;\npid " + directory.resolve("nginx.pid") + ";\nerror_log stderr;\nevents {}\n"
                        + "http {\naccess_log off;\n" + temporary + "include " + server + ";\n}\n");
        assertForwards(new ProcessBuilder("nginx", "-e", "stderr", "-c", whole.toString()));
    }

    @Test
    void haproxyForwardsRequestsAndStreams() throws Exception {
        requireInstalled("haproxy", "-v");
        Path whole = example("haproxy.cfg");
        assertForwards(new ProcessBuilder("haproxy", "-db", "-f", whole.toString()));
    }

    @ParameterizedTest
    @CsvSource({
        "haproxy-replicas.cfg, , 127.0.0.1, 127.0.0.2",
        "haproxy-replicas.cfg, 127.0.0.2, 127.0.0.2, 127.0.0.1",
        "haproxy.cfg, 127.0.0.2, 127.0.0.2, 127.0.0.1"
    })
    void haproxyListensOnOneAddress(String file, String bindHost, String open, String closed) throws Exception {
        requireInstalled("haproxy", "-v");
        ProcessBuilder program =
                new ProcessBuilder("haproxy", "-db", "-f", example(file).toString());
        if (bindHost != null) {
            program.environment().put("BIND_HOST", bindHost);
        }
        Process proxy = program.inheritIO().start();
        try {
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(ports).allMatch(port -> accepts(open, port)));
            assertThat(ports).noneMatch(port -> accepts(closed, port));
        } finally {
            proxy.destroy();
            assertThat(proxy.waitFor(20, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void haproxyRejectsAnUnknownValueOfTheProxyProtocolSwitch() throws Exception {
        requireInstalled("haproxy", "-v");
        ProcessBuilder check = new ProcessBuilder("haproxy", "-c", "-f", EXAMPLES + "/haproxy-replicas.cfg");
        check.environment().put("PROXY_PROTOCOL", "true");

        Process haproxy = check.start();

        assertThat(haproxy.errorReader().lines()).anyMatch(line -> line.contains("PROXY_PROTOCOL must be 1 or 0"));
        assertThat(haproxy.waitFor()).isNotZero();
    }

    private void assertForwards(ProcessBuilder program) throws Exception {
        Process proxy = program.inheritIO().start();
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", ports.get(1))
                .usePlaintext()
                .build();
        try {
            await().atMost(TIMEOUT)
                    .ignoreExceptionsMatching(IOException.class::isInstance)
                    .untilAsserted(() -> assertThat(get("/readyz").statusCode()).isEqualTo(200));
            assertThat(ports).noneMatch(port -> accepts(OTHER_ADDRESS, port));
            assertForwardsEscapedAndLongUrls();
            assertEventsAreNotBuffered();
            assertForwardsGrpcStreams(channel);
        } finally {
            channel.shutdownNow();
            proxy.destroy();
            assertThat(proxy.waitFor(20, TimeUnit.SECONDS)).isTrue();
        }
    }

    private static boolean accepts(String host, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), 2_000);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void assertForwardsEscapedAndLongUrls() throws Exception {
        register("a/../b");
        assertThat(get("/v1/namespaces/default/services/payments/instances/a%2F..%2Fb")
                        .statusCode())
                .isEqualTo(200);
        register("..");
        assertThat(get("/v1/namespaces/default/services/payments/instances/..%20")
                        .body())
                .contains("\"instance_id\":\"..\"");
        String hundred = IntStream.range(0, 100)
                .mapToObj(i -> "&services=" + "x".repeat(250) + i)
                .collect(Collectors.joining());
        assertThat(get("/v1/watch:poll?filter=all" + hundred).statusCode()).isEqualTo(200);
    }

    /** Reads each event before causing the next, so a proxy that buffers responses would never deliver the first. */
    private void assertEventsAreNotBuffered() throws Exception {
        HttpResponse<InputStream> stream =
                client.send(request("/v1/watch?services=orders").build(), BodyHandlers.ofInputStream());
        try (InputStream body = stream.body()) {
            Iterator<String> lines = new BufferedReader(new InputStreamReader(body, UTF_8))
                    .lines()
                    .iterator();
            assertThat(nextEvent(lines, "synced")).isTrue();
            client.send(
                    request("/register")
                            .POST(BodyPublishers.ofString(
                                    "{\"service\":\"orders\",\"address\":\"h:" + ports.get(0) + "\"}"))
                            .build(),
                    BodyHandlers.ofString());
            assertThat(nextEvent(lines, "changes")).isTrue();
        }
    }

    private static boolean nextEvent(Iterator<String> lines, String name) {
        while (lines.hasNext()) {
            if (lines.next().equals("event: " + name)) {
                return true;
            }
        }
        return false;
    }

    private static void assertForwardsGrpcStreams(ManagedChannel channel) {
        Iterator<WatchResponse> watch = DiscoveryServiceGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .watch(WatchRequest.newBuilder().addServices("billing").build());
        while (!watch.next().hasSynced()) {}
        var unused = RegistrationServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .register(RegisterRequest.newBuilder()
                        .setInstance(InstanceSpec.newBuilder()
                                .setKey(InstanceKey.newBuilder()
                                        .setService("billing")
                                        .setInstanceId(channel.authority())))
                        .build());
        while (!watch.next().hasChanges()) {}
    }

    private void register(String id) throws Exception {
        HttpResponse<String> response = client.send(
                request("/v1/namespaces/default/services/payments/instances")
                        .POST(BodyPublishers.ofString("{\"instance\": {\"key\": {\"instance_id\": \"" + id + "\"}}}"))
                        .build(),
                BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private HttpResponse<String> get(String path) throws Exception {
        return client.send(request(path).build(), BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(0) + path))
                .timeout(TIMEOUT);
    }

    /** Writes a copy of an example with this test's ports. The first backend is the running node; the others are unused ports. */
    private Path example(String name) throws IOException {
        AddMemberRequest node = nodes.addMemberRequest("n1");
        String text = Files.readString(EXAMPLES.resolve(name))
                .replace("7500", ports.get(0).toString())
                .replace("7400", ports.get(1).toString())
                .replace("127.0.0.1:7501", node.getHttpAddress())
                .replace("port 7501", "port " + node.getHttpAddress().replaceAll(".*:", ""))
                .replace("127.0.0.1:7401", node.getGrpcAddress());
        for (String absent : List.of("7502", "7503", "7402", "7403", "7506", "7507", "7406", "7407")) {
            text = text.replaceAll(":" + absent + "\\b", ":" + FreePorts.find(1).get(0));
        }
        return Files.writeString(directory.resolve(name), text);
    }

    static void requireInstalled(String program, String version) throws InterruptedException {
        boolean installed;
        try {
            installed = new ProcessBuilder(program, version).start().waitFor() == 0;
        } catch (IOException e) {
            installed = false;
        }
        assumeTrue(installed, "SKIPPED: " + program + " is not installed (Debian: apt-get install " + program + ")");
    }
}
