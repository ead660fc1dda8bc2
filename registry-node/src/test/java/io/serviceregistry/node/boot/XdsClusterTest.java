package io.serviceregistry.node.boot;

import static io.serviceregistry.node.protocol.xds.TestXdsClient.CDS;
import static io.serviceregistry.node.protocol.xds.TestXdsClient.EDS;
import static io.serviceregistry.node.protocol.xds.TestXdsClient.LDS;
import static io.serviceregistry.node.protocol.xds.TestXdsClient.RDS;
import static io.serviceregistry.node.protocol.xds.TestXdsClient.addresses;
import static io.serviceregistry.node.protocol.xds.TestXdsClient.names;
import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static io.serviceregistry.node.testkit.AuthFixtures.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.metrics.MetricSamples;
import io.serviceregistry.node.protocol.xds.TestXdsClient;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.proto.v1.Endpoint;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the xDS API of a node that enforces access control. Every response is checked against Envoy's schema and validation rules. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class XdsClusterTest {
    private InProcessCluster nodes;
    private ClusterHttpClient root;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        Path operators = Files.writeString(directory.resolve("operators"), "root " + AuthFixtures.hash("root"));
        nodes = new InProcessCluster(
                1,
                directory,
                "xds: {enabled: true}\nauth: {mode: closed, operators: " + operators + "}\n"
                        + InProcessCluster.QUICK_STOP);
        root = new ClusterHttpClient(nodes).withToken(token("root"));
        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            StatusResponse status = nodes.admin("n1")
                    .withInterceptors(AuthFixtures.bearerInterceptor(token("root")))
                    .status(StatusRequest.getDefaultInstance());
            assertThat(status.getReady()).isTrue();
            assertThat(status.getFeatureLevel()).isEqualTo(status.getSupportedFeatureLevel());
        });
    }

    @AfterAll
    void stop() throws Exception {
        nodes.close();
        assertThat(nodes.faults()).isEmpty();
    }

    @Test
    void anUnknownServiceIsEmptyAtOnceAndFillsWhenItIsRegistered() {
        try (TestXdsClient client = client("root")) {
            assertThat(client.subscribe(LDS, "late").accept(LDS).findValuesAsText("cluster"))
                    .containsExactly("late");
            assertThat(client.subscribe(CDS, "late")
                            .accept(CDS)
                            .at("/resources/0/type")
                            .asText())
                    .isEqualTo("EDS");
            JsonNode empty = client.subscribe(EDS, "late").accept(EDS);
            assertThat(names(empty)).containsExactly("late");
            assertThat(addresses(empty)).isEmpty();

            register("default", "late", "a", "grpc://10.0.0.1:80");

            assertThat(addresses(client.next(EDS))).containsExactly("10.0.0.1:80");
        }
    }

    @Test
    void aClusterDoesNotLimitConcurrentCalls() {
        try (TestXdsClient client = client("root").subscribe(CDS, "busy")) {
            assertThat(client.accept(CDS)
                            .at("/resources/0/circuit_breakers/thresholds/0/max_requests")
                            .asInt())
                    .isEqualTo(Integer.MAX_VALUE);
        }
    }

    @Test
    void aHostNameAndARepeatedAddressAreOmittedAndCounted() throws Exception {
        register("default", "odd", "a", "grpc://10.0.0.1:80");
        register("default", "odd", "b", "grpc://10.0.0.1:80");
        register("default", "odd", "c", "grpc://odd.example:80");

        try (TestXdsClient client = client("root").subscribe(EDS, "odd")) {
            assertThat(addresses(client.next(EDS))).containsExactly("10.0.0.1:80");

            MetricSamples metrics =
                    MetricSamples.parse(root.send("GET", "n1", "/metrics", "").body());
            assertThat(List.of("duplicate_address", "no_ip_address"))
                    .allMatch(reason -> metrics.sum("registry_xds_omissions_total", "reason", reason) == 1);
            assertThat(List.of("xds_streams", "watch_streams", "xds_responses_total", "xds_sent_bytes_total"))
                    .allMatch(metric -> metrics.sum("registry_" + metric) > 0);
        }
    }

    @Test
    void envoyGetsValidClustersEndpointsAndRoutesOfItsNamespace() {
        register("mesh", "cart", "a", "http://10.0.0.1:80");
        register("mesh", "cart", "b", "http://[fd00::1]:80");
        register("mesh", "pay", "a", "http://10.0.0.2:80");

        try (TestXdsClient envoy =
                client("root").withMetadata("namespace", "mesh").inZone("b")) {
            assertThat(names(envoy.subscribe(CDS).accept(CDS))).containsExactly("cart", "pay");
            assertThat(addresses(envoy.subscribe(EDS, "cart", "pay").accept(EDS)))
                    .hasSize(3);
            assertThat(names(envoy.subscribe(LDS).accept(LDS))).isEmpty();
            assertThat(envoy.subscribe(RDS, "~services", "cart").accept(RDS).findValuesAsText("cluster"))
                    .containsExactly("cart", "cart", "pay");
            assertThat(addresses(envoy.subscribe(EDS, "cart~near").accept(EDS).at("/resources/0/endpoints/0")))
                    .containsExactly("fd00:0:0:0:0:0:0:1:80");
        }
    }

    @Test
    void aCallerWithoutAValidTokenIsRejected() {
        assertThat(new TestXdsClient(nodes.channel("n1"))
                        .subscribe(LDS, "orders")
                        .awaitStatus())
                .startsWith("UNAUTHENTICATED");
        assertThat(client("unknown").subscribe(LDS, "orders").awaitStatus())
                .startsWith("UNAUTHENTICATED")
                .doesNotContain(token("unknown"));
    }

    @Test
    void deniedNamesAreOmittedAndRevokedOnesWithdrawn() throws Exception {
        List.of("orders", "stock", "secret")
                .forEach(service -> register("default", service, "a", "grpc://10.0.0.1:80"));
        root.grant("n1", grant("shop", rule(AccessVerb.DISCOVER, "orders"), rule(AccessVerb.DISCOVER, "stock")));
        TestXdsClient client = client("shop");
        for (String type : List.of(LDS, EDS)) {
            JsonNode response =
                    client.subscribe(type, "orders", "secret", "stock").accept(type);
            assertThat(names(response)).containsExactlyInAnyOrder("orders", "stock");
            assertThat(response.at("/resource_errors/0/error_detail/message").asText())
                    .isEqualTo("token:shop lacks DISCOVER on default/secret");
        }

        root.grant("n1", grant("shop", rule(AccessVerb.DISCOVER, "orders")));
        Map<String, JsonNode> narrowed = nextOfBothTypes(client);
        assertThat(names(narrowed.get(LDS))).containsExactly("orders");
        assertThat(names(narrowed.get(EDS))).containsExactly("stock");
        assertThat(addresses(narrowed.get(EDS))).isEmpty();

        // The last responses are not acknowledged, which must not keep the revocation from the client.
        root.ok("POST", "n1", "/v1/grants:revoke", "{\"who\": \"token:shop\"}");
        Map<String, JsonNode> revoked = nextOfBothTypes(client);
        assertThat(names(revoked.get(LDS))).isEmpty();
        assertThat(names(revoked.get(EDS))).containsExactly("orders");
        assertThat(addresses(revoked.get(EDS))).isEmpty();
        assertThat(client.awaitStatus()).startsWith("UNAVAILABLE: PERMISSION_CHANGED");
    }

    private static Map<String, JsonNode> nextOfBothTypes(TestXdsClient client) {
        Map<String, JsonNode> byType = new HashMap<>();
        for (JsonNode response : List.of(client.next(), client.next())) {
            byType.put(response.get("type_url").asText(), response);
        }
        return byType;
    }

    private TestXdsClient client(String tokenName) {
        return new TestXdsClient(nodes.channel("n1")).withMetadata("token", token(tokenName));
    }

    /** Registers an instance without a TTL, whose id is also its zone. */
    private void register(String namespace, String service, String id, String uri) {
        RegisterRequest.Builder request = RegisterRequest.newBuilder();
        request.getInstanceBuilder()
                .setZone(id)
                .addEndpoints(Endpoint.newBuilder().setUri(uri));
        request.getInstanceBuilder()
                .getKeyBuilder()
                .setNamespace(namespace)
                .setService(service)
                .setInstanceId(id);
        request.getInstanceBuilder().getLeaseBuilder().setNoTtl(true);
        var unused = nodes.registration("n1")
                .withInterceptors(AuthFixtures.bearerInterceptor(token("root")))
                .register(request.build());
    }
}
