package io.serviceregistry.node.boot;

import static io.serviceregistry.node.boot.SharedFederation.EAST;
import static io.serviceregistry.node.boot.SharedFederation.NORTH;
import static io.serviceregistry.node.boot.SharedFederation.WEST;
import static io.serviceregistry.node.boot.SharedFederation.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.InstanceKey;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.naming.NamingException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests mirrors and failover through the Consul API, DNS and the Eureka API of a real node. */
class FederatedCompatApisClusterTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final SharedFederation federation;

    FederatedCompatApisClusterTest(@Shared SharedFederation federation) {
        this.federation = federation;
    }

    @Test
    void failoverPrefersLocalInstancesThenFreshMirrorsThenStaleOnes() throws Exception {
        register(EAST, "compat-order", "a", "10.0.0.1");
        register(WEST, "compat-order", "a", "10.1.0.1");
        register(NORTH, "compat-order", "a", "10.2.0.1");
        awaitChoice("compat-order", EAST, "10.0.0.1", 0);

        deregister(EAST, "compat-order", "a");
        awaitChoice("compat-order", WEST, "10.1.0.1", 1);

        federation.freeze(WEST);
        federation.awaitStale(WEST);
        awaitChoice("compat-order", NORTH, "10.2.0.1", 2);

        HttpResponse<String> frozen =
                send("GET", "/v1/health/service/compat-order?dc=west").join();
        assertThat(frozen.body()).contains("10.1.0.1");
        assertThat(frozen.headers().firstValue("X-Consul-KnownLeader")).contains("false");
        assertThat(age(frozen)).isGreaterThanOrEqualTo(SharedFederation.STALE_AFTER.toMillis());
        assertThat(resolve("compat-order.service.west.consul", "A")).containsExactly("10.1.0.1");

        deregister(NORTH, "compat-order", "a");
        awaitChoice("compat-order", WEST, "10.1.0.1", 1);
        assertThat(resolve("compat-order.query.consul", "TXT")).contains("stale=true");
        assertThat(age(send("GET", "/v1/query/compat-order/execute").join())).isGreaterThan(age(frozen));
    }

    @Test
    void consulReadsSelectAMirrorAsADatacenterOrAPeer() throws Exception {
        register(EAST, "compat-read", "h1/a", "10.0.0.1");
        register(WEST, "compat-read", "h1/a", "10.1.0.1");
        register(WEST, "compat-read", "b", "10.1.0.2");

        assertThat(get("/v1/catalog/datacenters")).hasToString("[\"east\",\"west\",\"north\"]");
        assertThat(get("/v1/catalog/service/compat-read?dc=east").findValuesAsText("ServiceAddress"))
                .containsExactly("10.0.0.1");
        JsonNode west = get("/v1/catalog/service/compat-read?dc=west");
        assertThat(west.findValuesAsText("Node")).containsExactly("10.1.0.2", "h1");
        assertThat(west.findValuesAsText("ServiceID")).containsExactly("b", "a");
        assertThat(west.findValuesAsText("Datacenter")).containsOnly(WEST);
        assertThat(west.findValuesAsText("PeerName")).isEmpty();
        assertThat(get("/v1/catalog/service/compat-read?dc=north")).isEmpty();
        assertThat(get("/v1/catalog/services?dc=west").has("compat-read")).isTrue();
        assertThat(get("/v1/catalog/node/h1?dc=west").at("/Services/a/Address").asText())
                .isEqualTo("10.1.0.1");

        JsonNode peer = get("/v1/health/service/compat-read?peer=west&passing&filter=Service.ID==b");
        assertThat(peer).hasSize(1);
        assertThat(List.of("/0/Node", "/0/Service", "/0/Checks/0"))
                .allSatisfy(
                        path -> assertThat(peer.at(path + "/PeerName").asText()).isEqualTo(WEST));

        JsonNode nearest = get("/v1/query/compat-read/execute?dc=west&near=h1&limit=1");
        assertThat(nearest.path("Nodes"))
                .containsExactly(get("/v1/health/service/compat-read?dc=west").get(1));
        assertThat(get("/v1/query/compat-absent/execute").path("Nodes")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        GET | health/service/a?dc=south            | 500 No path to datacenter
        GET | health/service/a?peer=south          | 400 Unknown peer
        GET | health/service/a?dc=west&peer=north  | 400 Cannot specify ?peer
        GET | health/service/a?dc=west&consistent  | 400 Cannot specify ?consistent for the datacenter west
        GET | kv/a?dc=west                         | 400 The datacenter west is a read-only mirror
        GET | kv/a?peer=west                       | 400 ?peer is supported only
        PUT | session/create?dc=west               | 400 The datacenter west is a read-only mirror
        PUT | catalog/register?dc=west             | 400 The datacenter west is a read-only mirror
        GET | agent/services?dc=west               | 200 {
        GET | query/a/execute?limit=x              | 400 Bad limit
        GET | query/execute                        | 404
        PUT | query                                | 400
        """)
    void consulRejectsWhatAMirrorCannotServe(String method, String path, String expected) {
        HttpResponse<String> response = send(method, "/v1/" + path).join();

        assertThat(response.statusCode() + " " + response.body()).startsWith(expected);
    }

    @Test
    void aMirrorThatWasNeverSynchronizedIsNotReportedAsEmpty() {
        federation.freeze(NORTH);
        federation.setRemote(
                federation.remote(NORTH).toBuilder().setName("compat-new").build());

        patiently().untilAsserted(() -> {
            HttpResponse<String> response =
                    send("GET", "/v1/health/service/a?dc=compat-new").join();
            assertThat(response.statusCode() + " " + response.body())
                    .startsWith("500")
                    .contains("not yet synchronized");
        });
        assertThat(send("GET", "/eureka/apps?regions=compat-new")
                        .join()
                        .headers()
                        .firstValue("x-registry-regions"))
                .contains("compat-new;unavailable");
    }

    @Test
    void aBlockingQueryOnAMirrorWaitsForAChangeOfItsService() {
        String path = "/v1/health/service/compat-block?dc=west";
        register(WEST, "compat-block", "a", "10.1.0.1");
        long index = index(send("GET", path).join());
        CompletableFuture<HttpResponse<String>> blocked = send("GET", path + "&index=" + index);

        register(WEST, "compat-other", "a", "10.1.0.9");
        assertThat(index(send("GET", path + "&wait=50ms&index=" + index).join()))
                .isEqualTo(index);
        assertThat(blocked).isNotDone();

        register(WEST, "compat-block", "b", "10.1.0.2");
        assertThat(blocked.join().body()).contains("10.1.0.2");
        assertThat(index(blocked.join())).isGreaterThan(index);
    }

    @Test
    void aBlockingQueryFollowsAMirrorThatIsReloadedFromAnotherCluster() {
        String path = "/v1/health/service/compat-reset?dc=compat-moved";
        register(NORTH, "compat-reset", "a", "10.2.0.1");
        register(WEST, "compat-reset", "a", "10.1.0.1");
        federation.setRemote(
                federation.remote(NORTH).toBuilder().setName("compat-moved").build());
        patiently()
                .untilAsserted(() -> assertThat(send("GET", path).join().body()).contains("10.2.0.1"));
        long index = index(send("GET", path).join());
        CompletableFuture<HttpResponse<String>> blocked = send("GET", path + "&index=" + index);

        federation.setRemote(
                federation.remote(WEST).toBuilder().setName("compat-moved").build());

        assertThat(blocked.join().body()).contains("10.1.0.1");
        assertThat(index(blocked.join())).isNotEqualTo(index);
        assertThat(send("GET", path + "&index=" + index).join().body()).contains("10.1.0.1");
    }

    @Test
    void eurekaListsRemoteRegionsWithoutMixingThemWithTheLocalOne() throws Exception {
        register(EAST, "compat-app", "a", "10.0.0.1");
        register(WEST, "compat-app", "a", "10.1.0.1");
        register(NORTH, "compat-app", "a", "10.2.0.1");

        assertThat(applications(get("/eureka/apps"))).containsExactly(List.of("a"));
        JsonNode all = get("/eureka/apps?regions=north,unknown,west");
        assertThat(applications(all)).containsExactly(List.of("a", "west:a", "north:a"));
        assertThat(all.findValuesAsText("availability-zone")).containsOnly("westa", "northa");
        JsonNode delta = get("/eureka/apps/delta?regions=north,west");
        assertThat(applications(delta)).containsExactly(List.of("a"), List.of("west:a"), List.of("north:a"));
        assertThat(send("GET", "/eureka/apps?regions=west")
                        .join()
                        .headers()
                        .firstValue("x-registry-regions")
                        .orElseThrow())
                .matches("west;age-millis=\\d+;stale=(true|false)");

        deregister(WEST, "compat-app", "a");

        assertThat(applications(get("/eureka/apps?regions=west"))).containsExactly(List.of("a"));
        patiently().untilAsserted(() -> {
            JsonNode full = get("/eureka/apps?regions=west");
            JsonNode changes = get("/eureka/apps/delta?regions=west");
            assertThat(changes.findValue("apps__hashcode")).isEqualTo(full.findValue("apps__hashcode"));
            assertThat(changes.findParents("instanceId"))
                    .filteredOn(instance -> instance.path("app").asText().equals("COMPAT-APP"))
                    .filteredOn(instance -> instance.path("actionType").asText().equals("DELETED"))
                    .map(instance -> instance.path("instanceId").asText())
                    .containsExactly("west:a");
        });
    }

    /** Returns the instance ids of each element of a Eureka list that has the name COMPAT-APP. */
    private static List<List<String>> applications(JsonNode list) {
        return list.findParents("instance").stream()
                .filter(app -> app.path("name").asText().equals("COMPAT-APP"))
                .map(app -> app.findValuesAsText("instanceId"))
                .toList();
    }

    private void awaitChoice(String service, String cluster, String address, int failovers) {
        patiently().untilAsserted(() -> {
            JsonNode result = get("/v1/query/" + service + "/execute");
            assertThat(result.path("Datacenter").asText()).isEqualTo(cluster);
            assertThat(result.path("Failovers").asInt()).isEqualTo(failovers);
            assertThat(result.at("/Nodes/0/Service/Address").asText()).isEqualTo(address);
            assertThat(resolve(service + ".query.consul", "A")).containsExactly(address);
            assertThat(resolve(service + ".query.consul", "TXT")).contains("cluster=" + cluster);
        });
    }

    private void register(String cluster, String service, String id, String host) {
        federation.register(cluster, "default", service, id, "http://" + host + ":80");
        awaitMirrored(cluster);
    }

    private void deregister(String cluster, String service, String id) {
        federation
                .registration(cluster)
                .deregister(DeregisterRequest.newBuilder()
                        .setKey(InstanceKey.newBuilder()
                                .setNamespace("default")
                                .setService(service)
                                .setInstanceId(id))
                        .build());
        awaitMirrored(cluster);
    }

    private void awaitMirrored(String cluster) {
        if (!cluster.equals(EAST)) {
            federation.awaitMirrored(cluster);
        }
    }

    private List<String> resolve(String name, String type) throws NamingException {
        return ProtocolReader.records(federation.dnsPort(), name, type);
    }

    private JsonNode get(String path) throws IOException {
        HttpResponse<String> response = send("GET", path).join();
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    private CompletableFuture<HttpResponse<String>> send(String method, String path) {
        return HTTP.sendAsync(
                HttpRequest.newBuilder(URI.create(federation.http(EAST) + path))
                        .header("Accept", "application/json")
                        .timeout(Duration.ofMinutes(1))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static long index(HttpResponse<?> response) {
        return response.headers().firstValueAsLong("X-Consul-Index").orElseThrow();
    }

    private static long age(HttpResponse<?> response) {
        return response.headers().firstValueAsLong("X-Consul-LastContact").orElseThrow();
    }
}
