package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterSmokeTest.eventually;
import static io.serviceregistry.client.cluster.ClusterSmokeTest.instance;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The part of {@link ClusterSmokeTest} that exercises each protocol other than gRPC once. If a protocol supports writes, its test writes on
 * one node and reads on another.
 */
interface ProtocolScenarios {
    RegistryClient client();

    ProtocolClient node(String id);

    @Test
    default void restRegistersAndDiscovers() throws Exception {
        String path = "/v1/namespaces/default/services/rest/instances";
        node("n1").send("POST", path, """
                {"instance": {"key": {"instance_id": "i1"}, "endpoints": [{"uri": "http://10.0.0.2:8002"}],
                  "lease": {"ttl_millis": 3600000}}}""", 200);

        assertThat(node("n2").getJson(path).findValuesAsText("uri")).containsExactly("http://10.0.0.2:8002");
        assertEndpoint("rest", "http://10.0.0.2:8002");
    }

    @Test
    default void theSimpleHttpApiRegistersAndDiscovers() throws Exception {
        String body = """
                {"service": "simple", "address": "http://10.0.0.3:8003", "ttl_seconds": 3600}""";
        assertThat(node("n2").send("POST", "/register", body, 200)).contains("\"status\":\"registered\"");
        assertThat(node("n1").send("POST", "/heartbeat", body, 200)).contains("\"status\":\"ok\"");

        assertThat(node("n3").getJson("/discover/simple").findValuesAsText("address"))
                .containsExactly("http://10.0.0.3:8003");
        assertEndpoint("simple", "http://10.0.0.3:8003");
    }

    @Test
    default void prometheusDiscoversTargetsAndScrapesMetrics() {
        client().register(instance("scraped", "http://10.0.0.4:8004"));

        eventually(() -> {
            JsonNode groups = node("n3").getJson("/prometheus/sd?service=scraped");
            assertThat(groups.findValues("targets")).map(JsonNode::toString).containsExactly("[\"10.0.0.4:8004\"]");
            assertThat(groups.findValuesAsText("__meta_registry_instance_id")).containsExactly("i1");
            assertThat(node("n1").getText("/metrics").lines()).contains("registry_node_ready 1.0");
        });
    }

    @Test
    default void consulRegistersAndDiscovers() {
        node("n3").send("PUT", "/v1/agent/service/register", """
                {"ID": "i1", "Name": "via-consul", "Address": "10.0.0.5", "Port": 8005, "Tags": ["blue"]}""", 200);

        eventually(() -> assertThat(node("n1").getJson("/v1/health/service/via-consul?passing"))
                .extracting(
                        entry -> texts(entry, "/Service/ID", "/Service/Address", "/Service/Port", "/Service/Tags/0"))
                .containsExactly(List.of("i1", "10.0.0.5", "8005", "blue")));
        assertEndpoint("via-consul", "http://10.0.0.5:8005");
    }

    @Test
    default void eurekaRegistersAndDiscovers() {
        node("n1").send("POST", "/eureka/apps/VIA-EUREKA", """
                {"instance": {"instanceId": "i1", "app": "VIA-EUREKA", "hostName": "10.0.0.6", "ipAddr": "10.0.0.6",
                  "status": "UP", "port": {"$": 8006, "@enabled": "true"}, "dataCenterInfo": {"name": "MyOwn"},
                  "leaseInfo": {"durationInSecs": 3600}}}""", 204);

        eventually(
                () -> assertThat(node("n2").getJson("/eureka/apps/VIA-EUREKA").at("/application/instance"))
                        .extracting(entry -> texts(entry, "/instanceId", "/ipAddr", "/port/$", "/status"))
                        .containsExactly(List.of("i1", "10.0.0.6", "8006", "UP")));
        assertEndpoint("via-eureka", "http://10.0.0.6:8006");
    }

    @Test
    default void dnsResolvesAServiceOnEveryNode() {
        client().register(instance("resolved", "http://10.0.0.7:8007"));

        for (ProtocolClient node : List.of(node("n1"), node("n2"), node("n3"))) {
            eventually(() -> {
                assertThat(node.resolve("resolved.service.consul", "A")).containsExactly("10.0.0.7");
                assertThat(node.resolve("resolved.service.consul", "SRV"))
                        .containsExactly("1 100 8007 0a000007.addr.dc1.consul.");
            });
        }
    }

    /** Asserts that gRPC clients see the single instance that another protocol registered. */
    private void assertEndpoint(String service, String uri) {
        assertThat(client().discover(ServiceQuery.of(service)).instances())
                .map(each -> each.primaryEndpoint().map(Endpoint::uri).orElseThrow())
                .containsExactly(uri);
    }

    private static List<String> texts(JsonNode json, String... pointers) {
        return Stream.of(pointers).map(pointer -> json.at(pointer).asText()).toList();
    }
}
