package io.serviceregistry.node.boot;

import static io.serviceregistry.node.boot.SharedFederation.EAST;
import static io.serviceregistry.node.boot.SharedFederation.WEST;
import static io.serviceregistry.node.boot.SharedFederation.patiently;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.serviceregistry.node.protocol.xds.TestXdsClient;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.ConsumerNodeStatus;
import io.serviceregistry.proto.v1.DiagnosticsServiceGrpc;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.ListConsumersRequest;
import io.serviceregistry.proto.v1.ListConsumersResponse;
import io.serviceregistry.proto.v1.ServiceConsumer;
import io.serviceregistry.proto.v1.WatchRequest;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the reads and watches of every protocol are listed as consumers. In a path, {@code @} stands for the service. */
class ConsumersClusterTest {
    private static final AtomicInteger SERVICES = new AtomicInteger();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final String service = "consumed-" + SERVICES.incrementAndGet();
    private final SharedFederation clusters;

    ConsumersClusterTest(@Shared SharedFederation clusters) {
        this.clusters = clusters;
    }

    @ParameterizedTest
    @CsvSource({
        "/v1/namespaces/default/services/@/instances, rest",
        "/v1/clusters/west/namespaces/default/services/@/instances, rest in west",
        "/v1/failover/namespaces/default/services/@/instances, rest",
        "/discover/@, simple",
        "/prometheus/sd?service=@, prometheus",
        "/v1/health/service/@, consul",
        "/v1/catalog/service/@?dc=west, consul in west",
        "/v1/query/@/execute, consul",
        "/eureka/apps/@, eureka",
        "/eureka/vips/@:80, eureka"
    })
    void aReadIsListedEvenIfTheServiceHasNoInstances(String path, String expected) throws Exception {
        get(path, "*/*");

        assertThat(rows(EAST, false)).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "/eureka/apps, eureka",
        "/eureka/apps/delta?regions=west, eureka in west",
        "/prometheus/sd, prometheus",
        "/services?format=addresses, simple",
        "/v1/health/state/any, consul"
    })
    void aReadOfAllInstancesIsListedForTheWholeNamespace(String path, String expected) throws Exception {
        get(path, "*/*");

        assertThat(rows(EAST, true)).contains(expected);
        assertThat(rows(EAST, false)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "/v1/watch?services=@, sse",
        "/v1/clusters/west/watch?services=@, sse in west",
        "/v1/failover/watch?services=@, sse",
        "/v1/health/service/@?index=INDEX, consul",
        "/v1/health/service/@?dc=west&index=INDEX, consul in west"
    })
    void anHttpWatchIsOpenUntilItsClientDisconnects(String path, String expected) throws Exception {
        String target = path.contains("INDEX") ? path.replace("INDEX", get(path.replace("INDEX", "0"), "*/*")) : path;
        try (Socket socket =
                new Socket("127.0.0.1", URI.create(clusters.http(EAST)).getPort())) {
            socket.getOutputStream()
                    .write(("GET " + target.replace("@", service) + " HTTP/1.1\r\nHost: localhost\r\n\r\n")
                            .getBytes(US_ASCII));
            awaitRows(expected + " watching");
        }
        awaitRows(expected);
    }

    @ParameterizedTest
    @CsvSource({"orders, 1, orders", "Order_s.2, 1, Order_s.2", "<b>, 1, ''", "two words, 1, ''", "x, 256, ''"})
    void aReportedServiceIsListedIfItIsAValidName(String text, int repeats, String listed) throws Exception {
        HttpRequest read = HttpRequest.newBuilder(URI.create(clusters.http(EAST) + "/v1/health/service/" + service))
                .header("Registry-Reported-Service", text.repeat(repeats))
                .build();

        assertThat(HTTP.send(read, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
        assertThat(list(clusters.channel(EAST), request()).getConsumersList())
                .filteredOn(row -> !row.getWholeNamespace())
                .extracting(ServiceConsumer::getReportedService)
                .containsExactly(listed);
    }

    @Test
    void aGrpcWatcherOutlivesTheInstancesAndItsWatch() {
        var writer = new ProtocolClient.Grpc(clusters.nodes(EAST));
        writer.register("n1", service, "http://10.0.0.1:80");
        assertThat(rows(EAST, false)).isEmpty();
        try (Context.CancellableContext call = Context.current().withCancellation()) {
            call.run(() -> clusters.discovery(EAST)
                    .watch(WatchRequest.newBuilder().addServices(service).build())
                    .next());
            writer.deregister("n1", service, "http://10.0.0.1:80");
            awaitRows("grpc watching");
        }
        awaitRows("grpc");
    }

    @Test
    void anXdsClientWatchesTheEndpointsThatItSubscribesTo() {
        try (TestXdsClient client = new TestXdsClient(clusters.channel(EAST))) {
            client.subscribe(TestXdsClient.EDS, service, service + "~cluster=west");
            awaitRows("xds watching", "xds in west watching");
            client.subscribe(TestXdsClient.EDS, service);
            awaitRows("xds watching", "xds in west");
        }
        awaitRows("xds", "xds in west");
    }

    @Test
    void anXdsWildcardAndAMirrorWatchTheWholeNamespace() {
        try (TestXdsClient envoy = new TestXdsClient(clusters.channel(EAST))) {
            envoy.subscribe(TestXdsClient.CDS).accept(TestXdsClient.CDS);
            envoy.subscribe(TestXdsClient.EDS, service).accept(TestXdsClient.EDS);

            assertThat(rows(EAST, true)).contains("xds watching");
            assertThat(rows(EAST, false)).isEmpty();
        }
        assertThat(rows(WEST, true)).contains("federation watching");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDnsQueryIsListedWithoutItsTag(boolean registered) throws Exception {
        if (registered) {
            clusters.register(EAST, "default", service, "i1", "http://10.0.0.1:80");
        }
        String header = "\0\1\0\0\0\1\0\0\0\0\0\0";
        String name = "\2v1" + (char) service.length() + service.toUpperCase(Locale.ROOT) + "\7service\6consul\0";
        byte[] query = (header + name + "\0\1\0\1").getBytes(US_ASCII);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.send(
                    new DatagramPacket(query, query.length, new InetSocketAddress("127.0.0.1", clusters.dnsPort())));
            awaitRows("dns");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/eureka/instances/@-id", "/eureka/vips/@-vip"})
    void aEurekaQueryThatNamesNoServiceIsListedForTheServiceThatItFinds(String path) throws Exception {
        String instance = """
            {"instance": {"instanceId": "@-id", "app": "@", "vipAddress": "@-vip", "hostName": "10.0.0.1", "ipAddr": "10.0.0.1",
             "status": "UP", "port": {"$": 80}, "dataCenterInfo": {"name": "MyOwn"}, "leaseInfo": {"durationInSecs": 3600}}}""";
        var http = new ClusterHttpClient(clusters.nodes(EAST));
        assertThat(http.status("POST", "n1", "/eureka/apps/" + service, instance.replace("@", service)))
                .isEqualTo(204);
        get(path, "*/*");

        assertThat(rows(EAST, false)).containsExactly("eureka");
    }

    @Test
    void theWebUiAndAReadOfOneInstanceAreNotListed() throws Exception {
        get("/v1/namespaces/default/services/@/instances/i1", "*/*");
        get("/v1/namespaces/default/services/@/instances", "application/vnd.registry.ui, */*");
        get("/v1/watch:poll?services=@", "application/vnd.registry.ui, */*");
        assertThat(rows(EAST, false)).isEmpty();

        get("/v1/watch:poll?services=@", "*/*");
        awaitRows("rest");
    }

    @Test
    void aNamespaceWithARemoteHomeNamesThatCluster() {
        clusters.setRemote(
                clusters.remote(WEST).toBuilder().addHomeNamespaces(service).build());

        assertThat(list(clusters.channel(EAST), request().setNamespace(service)).getHomeCluster())
                .isEqualTo(WEST);
    }

    @Test
    void pagesMergeTheRecordsOfAllNodes(@Shared SharedCluster shared) throws Exception {
        InProcessCluster nodes = shared.nodes();
        var http = new ClusterHttpClient(nodes);
        for (String node : List.of("n1", "n3")) {
            nodes.discovery(node)
                    .discover(DiscoverRequest.newBuilder()
                            .setNamespace(service)
                            .setService(service)
                            .build());
        }
        http.ok("GET", "n2", "/v1/namespaces/@/services/@/instances".replace("@", service), "");
        http.ok("GET", "n2", "/v1/namespaces/@/services".replace("@", service), ""); // a list of names is not recorded

        ListConsumersRequest.Builder request = request().setNamespace(service).setPageSize(1);
        ListConsumersResponse first =
                patiently().until(() -> list(nodes.channel("n2"), request), ConsumersClusterTest::isComplete);
        request.setPageToken(first.getNextPageToken());
        ListConsumersResponse second =
                patiently().until(() -> list(nodes.channel("n3"), request), ConsumersClusterTest::isComplete);

        assertThat(List.of(first, second))
                .flatMap(ListConsumersResponse::getConsumersList)
                .map(row -> row.getProtocol() + row.getNodeIdsList())
                .containsExactly("grpc[n1, n3]", "rest[n2]");
        assertThat(second.getNextPageToken()).isEmpty();
    }

    @Test
    void theCallGraphMergesTheRecordsOfAllNodes(@Shared SharedCluster shared) throws Exception {
        for (List<String> call : List.of(List.of("n1", "web", "cart"), List.of("n3", "cart", "pay"))) {
            String path = "/v1/namespaces/%s/services/%s/instances".formatted(service, call.get(2));
            HttpRequest read = HttpRequest.newBuilder(URI.create(shared.nodes().http(call.get(0)) + path))
                    .header("Registry-Reported-Service", call.get(1))
                    .build();
            assertThat(HTTP.send(read, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
        }

        patiently().untilAsserted(() -> {
            var graph = new ClusterHttpClient(shared.nodes())
                    .ok("GET", "n2", "/v1/ui/calls?service=cart&namespace=" + service, "");
            assertThat(graph.get("callers").findValuesAsText("service")).containsExactly("web");
            assertThat(graph.get("callees").findValuesAsText("service")).containsExactly("pay");
            assertThat(graph.get("incomplete_nodes")).isEmpty();
        });
    }

    private static boolean isComplete(ListConsumersResponse page) {
        return page.getNodesList().stream()
                .allMatch(node -> node.getStatus() == ConsumerNodeStatus.CONSUMER_NODE_STATUS_COMPLETE);
    }

    /** Sends a request, and returns its Consul index, or an empty string. */
    private String get(String path, String accept) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(clusters.http(EAST) + path.replace("@", service)))
                .header("accept", accept)
                .build();
        var response = HTTP.send(request, BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isIn(200, 404);
        return response.headers().firstValue("X-Consul-Index").orElse("");
    }

    private void awaitRows(String... expected) {
        patiently().untilAsserted(() -> assertThat(rows(EAST, false)).containsExactly(expected));
    }

    private List<String> rows(String cluster, boolean wholeNamespace) {
        List<ServiceConsumer> all = list(clusters.channel(cluster), request()).getConsumersList();
        assertThat(all).allMatch(row -> row.getAddress().equals("127.0.0.1"));
        return all.stream()
                .filter(row -> row.getWholeNamespace() == wholeNamespace)
                .map(row -> row.getProtocol()
                        + (row.getCluster().isEmpty() ? "" : " in " + row.getCluster())
                        + (row.getOpenWatches() > 0 ? " watching" : ""))
                .toList();
    }

    private ListConsumersRequest.Builder request() {
        return ListConsumersRequest.newBuilder().setService(service);
    }

    private static ListConsumersResponse list(ManagedChannel channel, ListConsumersRequest.Builder request) {
        return DiagnosticsServiceGrpc.newBlockingStub(channel).listConsumers(request.build());
    }
}
