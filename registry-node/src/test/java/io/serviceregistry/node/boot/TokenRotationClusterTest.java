package io.serviceregistry.node.boot;

import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static io.serviceregistry.node.testkit.AuthFixtures.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.auth.TokenFormat;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.proto.v1.WatchRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rotation of tokens and the record of their use, on three voters and a read replica. */
class TokenRotationClusterTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "r1");
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    @TempDir
    private static Path directory;

    private static InProcessCluster nodes;
    private static ClusterHttpClient root;

    @BeforeAll
    static void start() throws Exception {
        Path operators = Files.writeString(directory.resolve("operators"), "root " + AuthFixtures.hash("root"));
        nodes = new InProcessCluster(
                3, directory, InProcessCluster.QUICK_STOP + "auth: {operators: '%s'}\n".formatted(operators));
        root = new ClusterHttpClient(nodes).withToken(token("root"));
        eventually(() -> root.ok("PUT", "n1", "/v1/access-mode", "{\"mode\": \"CLOSED\"}"));
        nodes.startReplica("r1");
        eventually(() -> root.ok("GET", "r1", "/v1/grants", ""));
    }

    @AfterAll
    static void stop() throws Exception {
        nodes.close();
        assertThat(nodes.faults()).isEmpty();
    }

    @Test
    void bothSecretsWorkOnEveryNodeUntilTheOverlapEnds() throws Exception {
        create("pay");
        rotate("r1", "pay", DAY_MILLIS);
        for (String node : NODES) {
            assertThat(List.of(use(node, token("pay")), use(node, newSecret("pay"))))
                    .containsOnly(200);
        }
        var watch = nodes.discovery("n2")
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .withInterceptors(AuthFixtures.bearerInterceptor(token("pay")))
                .watch(WatchRequest.getDefaultInstance());
        watch.next();

        rotate("n1", "pay", 1);

        assertThatThrownBy(() -> watch.forEachRemaining(each -> {})).hasMessageContaining("have changed");
        for (String node : NODES) {
            assertThat(List.of(use(node, token("pay")), use(node, newSecret("pay"))))
                    .containsExactly(401, 200);
        }
        assertThat(secrets("pay")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3", "r1"})
    void aUseOnAnyNodeIsRecordedForItsSecretAlone(String node) throws Exception {
        String name = "used-on-" + node;
        create(name);
        rotate("n1", name, DAY_MILLIS);

        assertThat(use(node, "reg_" + name + '_' + "1".repeat(64))).isEqualTo(401);
        assertThat(use(node, token(name))).isEqualTo(200);

        eventually(() -> assertThat(Instant.ofEpochMilli(lastUse(name, 1)))
                .isBetween(Instant.now().minusSeconds(3_600), Instant.now()));
        assertThat(lastUse(name, 0)).isZero();
    }

    @Test
    void aUseSurvivesTheRestartOfAllVoters() throws Exception {
        create("last");
        assertThat(use("n3", token("last"))).isEqualTo(200);

        List.of("n3", "n2", "n1").forEach(nodes::stop);
        List.of("n1", "n2", "n3").forEach(nodes::startAsync);

        for (String node : NODES) {
            eventually(() -> root.ok("GET", node, "/v1/grants", ""));
        }
        assertThat(lastUse("last", 0)).isPositive();
    }

    @Test
    void theAdministratorOfANamespaceListsOnlyItsTokensOnAReplica() throws Exception {
        create("shop.cart");
        create("shopping.cart");
        root.grant("n1", grant("lead", new AccessRule(List.of(AccessVerb.ADMIN), "shop", "*")));
        ClusterHttpClient lead = root.withToken(token("lead"));

        assertThat(lead.ok("GET", "r1", "/v1/grants", "").findValuesAsText("who"))
                .containsExactly("token:shop.cart");
        assertThat(lead.status("POST", "r1", "/v1/grants:revoke", "{\"who\": \"token:shopping.cart\"}"))
                .isEqualTo(403);
        assertThat(lead.status("GET", "r1", "/v1/missing-rights", "")).isEqualTo(403);
    }

    private static void create(String name) throws Exception {
        root.grant("n1", grant(name, rule(AccessVerb.DISCOVER, "*")));
    }

    private static String newSecret(String name) {
        return "reg_" + name + '_' + "a".repeat(64);
    }

    private static void rotate(String node, String name, long overlapMillis) throws Exception {
        root.ok("POST", node, "/v1/grants:rotate", """
                {"who": "token:%s", "token_hash": "%s", "overlap_millis": %d}
                """.formatted(
                        name, TokenFormat.hash(newSecret(name)), overlapMillis));
    }

    private static int use(String node, String secret) throws Exception {
        return root.withToken(secret).status("GET", node, "/v1/namespaces/default/services", "");
    }

    private static JsonNode secrets(String name) throws Exception {
        return root.ok("GET", "n1", "/v1/grants", "").findParents("who").stream()
                .filter(grant -> grant.path("who").asText().equals("token:" + name))
                .findAny()
                .orElseThrow()
                .path("secrets");
    }

    private static long lastUse(String name, int secret) throws Exception {
        return secrets(name).get(secret).path("last_used_at_unix_millis").asLong();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(assertion);
    }
}
