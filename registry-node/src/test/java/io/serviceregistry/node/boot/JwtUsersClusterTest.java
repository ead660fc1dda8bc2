package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.TestJwtIssuer;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.CloseSessionRequest;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.OpenSessionRequest;
import io.serviceregistry.proto.v1.WhoAmIRequest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a company's provider and Kubernetes as the issuers of one cluster. The user is in 200 groups with long names. */
class JwtUsersClusterTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ROOT = AuthFixtures.token("root");
    private static final String CART = "system:serviceaccount:shop:cart";
    private static final String SERVICE = "/v1/namespaces/default/services/cart";
    private static final List<String> GROUPS = IntStream.range(0, 200)
            .mapToObj(i -> i == 199 ? "platform" : "/company/" + "department-".repeat(8) + i)
            .toList();

    private final HttpClient http = HttpClient.newHttpClient();
    private final Path directory;
    private final TestJwtIssuer company;
    private final TestJwtIssuer kubernetes;
    private final String ana;
    private final InProcessCluster nodes;

    JwtUsersClusterTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        company = TestJwtIssuer.create("https://login.test", directory.resolve("company.json"));
        kubernetes = TestJwtIssuer.create("https://kubernetes.test", directory.resolve("kubernetes.json"));
        ana = company.sign(Map.of("sub", "4711", "preferred_username", "ana", "groups", GROUPS));
        Path operators = Files.writeString(directory.resolve("operators"), "root " + AuthFixtures.hash("root"));
        String settings = InProcessCluster.QUICK_STOP
                + "auth: {mode: closed, operators: '%s', %s, jwt-claim: groups, jwt-issuers: [{name: k8s, %s}]}\n"
                        .formatted(operators, company.settings("jwt-"), kubernetes.settings(""));
        nodes = InProcessCluster.stableLeader(directory, settings);
    }

    @AfterEach
    void stop() throws Exception {
        nodes.close();
        assertThat(nodes.faults()).isEmpty();
    }

    @Test
    void everyChangeNamesItsUser() throws Exception {
        for (String id : nodes.ids()) {
            eventually(() -> call(id, ROOT, "/v1/grants", ""));
        }
        grant("jwt:platform", "'discover', 'operate'", "*");
        grant("jwt@k8s:system:serviceaccount:shop:*", "'register'", "cart");
        String instance = "{'instance': {'key': {'instance_id': 'c1'}, 'zone': 'a', 'lease': {'ttl_millis': 900000},"
                + " 'endpoints': [{'uri': 'http://127.0.0.1:8001'}]}}";
        call("n2", kubernetes.sign(Map.of("sub", CART)), SERVICE + "/instances", instance);

        // Neither issuer can use the names of the other.
        assertThat(send("n2", company.sign(Map.of("groups", List.of(CART))), SERVICE + "/instances", instance)
                        .body())
                .contains("PERMISSION_DENIED", "no grant matches a name in the claim groups (auth.jwt-claim)");
        assertThat(send("n2", kubernetes.sign(Map.of("sub", "platform")), "/v1/overrides:drain", zone("a"))
                        .body())
                .contains("jwt@k8s:platform lacks OPERATE");

        assertThat(call("n3", ROOT, SERVICE + "/history", "").findValuesAsText("caller"))
                .containsExactly("jwt@k8s:" + CART);

        nodes.startReplica("r1");
        eventually(() -> call("r1", ana, "/v1/overrides", ""));

        call("r1", ana, "/v1/overrides:drain", zone("a"));
        call("n3", ana, SERVICE + "/traffic", "{'instance_id': 'c1', 'weight': 7}");
        assertAudited("r1", "as DRAINING");
        assertAudited("n3", "override the weight");
        for (String id : List.of("n1", "r1")) {
            assertThat(call(id, ROOT, SERVICE + "/history?page_size=2", "").get("entries"))
                    .extracting(entry -> entry.get("user").asText() + " as "
                            + entry.get("caller").asText())
                    .containsExactly("jwt:ana as jwt:platform", "jwt:ana as jwt:platform");
            for (String path : List.of("/v1/overrides", "/v1/weight-overrides", SERVICE + "/instances/c1")) {
                assertThat(call(id, ana, path, "").findValuesAsText("set_by")).containsExactly("jwt:ana");
            }
        }
        var self = AccessServiceGrpc.newBlockingStub(nodes.channel("n2"))
                .withInterceptors(AuthFixtures.bearerInterceptor(ana))
                .whoAmI(WhoAmIRequest.getDefaultInstance());
        assertThat(self.getUser()).isEqualTo("jwt:ana");
        assertThat(self.getNamesList()).hasSize(200);

        assertEveryGrantCountsIfMoreGroupsHaveOneThanTheLogRecords();
    }

    /** Only apply knows the name of the session that a command closes, so the first attempt omits the group that may close it. */
    private void assertEveryGrantCountsIfMoreGroupsHaveOneThanTheLogRecords() throws Exception {
        for (int i = 0; i < 40; i++) {
            grant("jwt:" + GROUPS.get(i), "'lock'", "lock-" + i);
        }
        var locks = LockServiceGrpc.newBlockingStub(nodes.channel("n2"));
        var asAna = locks.withInterceptors(AuthFixtures.bearerInterceptor(ana));
        var open = OpenSessionRequest.newBuilder().setTtlMillis(60_000);
        long own =
                asAna.openSession(open.setName("lock-39").build()).getSession().getId();
        long foreign = locks.withInterceptors(AuthFixtures.bearerInterceptor(ROOT))
                .openSession(open.setName("lock-40").build())
                .getSession()
                .getId();

        asAna.closeSession(CloseSessionRequest.newBuilder().setSessionId(own).build());
        assertThatThrownBy(() -> asAna.closeSession(
                        CloseSessionRequest.newBuilder().setSessionId(foreign).build()))
                .hasMessageContainingAll("PERMISSION_DENIED", "jwt:ana (", "and 199 more) lacks LOCK");
    }

    private void assertAudited(String id, String what) {
        eventually(() -> assertThat(Files.readAllLines(directory.resolve(id).resolve("audit.log")))
                .anySatisfy(line -> assertThat(line)
                        .contains(what, "\"who\":\"jwt:platform\",\"user\":\"jwt:ana\",\"subject\":\"4711\"", "OK")));
    }

    private void grant(String who, String verbs, String name) throws Exception {
        call(
                "n1",
                ROOT,
                "/v1/grants",
                "{'who': '%s', 'rules': [{'verbs': [%s], 'service': '%s'}]}".formatted(who, verbs, name));
    }

    private static String zone(String zone) {
        return "{'group': {'namespace': 'default', 'zone': '" + zone + "'}}";
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(assertion);
    }

    private JsonNode call(String id, String token, String path, String body) throws Exception {
        HttpResponse<String> response = send(id, token, path, body);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
        return JSON.readTree(response.body());
    }

    /** Sends a POST, or a GET if the body is empty. Single quotes in the body stand for double quotes. */
    private HttpResponse<String> send(String id, String token, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(nodes.http(id) + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("authorization", "Bearer " + token)
                .header("content-type", "application/json")
                .method(body.isEmpty() ? "GET" : "POST", BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        return http.send(request, BodyHandlers.ofString());
    }
}
