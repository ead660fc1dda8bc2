package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.operation.DiagnosticOperations;
import io.serviceregistry.node.boot.RoutePermissionTable.Row;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.metrics.MetricHistory;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.HttpServer;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.prometheus.MetricsRoutes;
import io.serviceregistry.node.protocol.prometheus.MetricsScraper;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RequestScope.Response;
import io.serviceregistry.node.testkit.Team;
import io.serviceregistry.node.testkit.TeamData;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the {@link RoutePermissionTable} on the routes of a node, over an in-memory log. A route that is missing from it fails the build. */
class RoutePermissionsTest {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final List<ProtocolServer> SERVERS = new ArrayList<>();

    private static GrpcApiFixture node;
    private static NodeMetrics metrics;
    private static HttpServer server;
    private static TeamData data;

    @BeforeAll
    static void open() throws Exception {
        node = GrpcApiFixture.open();
        metrics = new NodeMetrics();
        List<HttpRoutes> routes = new ArrayList<>(List.of(new MemoryLimitedResponses(node.responseMemory)));
        routes.addAll(ClientProtocolServers.routes(
                node.protocolContext(),
                node.services,
                new MetricsRoutes(
                        new DiagnosticOperations(node.admission, CompletableFuture::new),
                        new MetricsScraper(metrics, node.admission::view, service -> true, node.clock),
                        Runnable::run),
                new MetricHistory(metrics, () -> true, () -> 0, node.clock),
                NodeTlsMode.OFF,
                Optional.empty(),
                Runnable::run,
                node.readiness::health,
                Optional::empty));
        NodeConfig config = NodeConfigs.with("eureka: {enabled: true}\nconsul: {enabled: true}");
        for (var protocol : OptionalProtocol.enabledIn(config, OptionalProtocol.OnHttp.class)) {
            routes.add(protocol.routes().apply(node.protocolContext(), SERVERS::add));
        }
        server = new HttpServer(
                GrpcApiFixture.loopback("http", 0), routes, GrpcApiFixture.LIMITS, CallMetricsRecorder.NONE);
        SERVERS.add(server);
        server.start();
        data = new TeamData(node, RoutePermissionsTest::registerWithEureka);
    }

    @AfterAll
    static void close() throws Exception {
        for (ProtocolServer each : SERVERS) {
            each.close(Duration.ZERO);
        }
        metrics.close();
        node.close();
    }

    static List<Row> table() {
        return RoutePermissionTable.rows();
    }

    @Test
    void everyRouteIsInTheTable() {
        RoutePermissionTable.verifyComplete(server.routes());
    }

    @Test
    void everyProtocolHasATable() throws Exception {
        try (Stream<Path> files = Files.list(Path.of("src/main/java/io/serviceregistry/node/protocol"))) {
            assertThat(files.filter(Files::isDirectory)
                            .map(each -> each.getFileName().toString()))
                    .as("a new protocol needs rows in RoutePermissionTable, or a table like DnsAuthorizationTest")
                    .containsExactlyInAnyOrder(
                            "common",
                            "consul",
                            "dns",
                            "eureka",
                            "grpc",
                            "http",
                            "prometheus",
                            "rest",
                            "simple",
                            "ui",
                            "xds");
        }
    }

    @ParameterizedTest
    @MethodSource("table")
    void allowsOnlyCallersWithTheRequiredPermission(Row row) throws Exception {
        RoutePermissionTable.verifyPermission(
                row,
                data.own,
                RoutePermissionsTest::send,
                () -> node.admissions.isEmpty()
                        ? null
                        : node.admissions.element().action());
    }

    @ParameterizedTest
    @MethodSource("table")
    void limitsATokenToItsService(Row row) throws Exception {
        row.scope().verify(row.permission(), row.request(), data, RoutePermissionsTest::send);
    }

    private static void registerWithEureka(Team team) throws Exception {
        String request = "POST /eureka/apps/$service " + RoutePermissionTable.EUREKA;
        for (String each : List.of(request, request.replace("'instanceId': '", "'instanceId': 'node/"))) {
            assertThat(send(TeamData.ROOT, team.expand(each)).text()).startsWith("204");
        }
    }

    /** Sends a request. Of a watch, it reads the snapshot. */
    private static Response send(String token, String text) throws Exception {
        String[] parts = RoutePermissionTable.parse(text);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + parts[1]))
                .timeout(Duration.ofMinutes(1))
                .header("content-type", "application/json")
                .method(parts[0], HttpRequest.BodyPublishers.ofString(parts[2]));
        if (!token.isEmpty()) {
            request.header("authorization", "Bearer " + token);
        }
        node.admissions.clear();
        HttpResponse<Stream<String>> response = CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofLines());
        String body;
        try (Stream<String> lines = response.body()) {
            body = lines.takeWhile(line -> !line.matches("event: ?synced")).collect(Collectors.joining("\n"));
        }
        node.awaitNoWatches();
        return Response.ofHttp(response.statusCode(), body);
    }
}
