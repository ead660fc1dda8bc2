package io.serviceregistry.cli.recording;

import static io.serviceregistry.cli.recording.RecordedNode.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Finds forgotten instances, and removes services and namespaces, on one node with access control. Each test has its own namespaces. */
@Timeout(240)
class RemovalCommandsClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static RecordedNode node;
    private static RegistryClient client;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = new RecordedNode("removals", folder, "kv: {enabled: true}\n");
        assertThat(node.grpc(OPERATOR, "SetAccessMode {'mode': 'ACCESS_MODE_CLOSED'}"))
                .startsWith("OK");
        client = RegistryClient.builder()
                .addresses(node.places.get("grpc"))
                .token(() -> AuthFixtures.token(OPERATOR))
                .build();
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Test
    void uncheckedListsOnlyInstancesThatNothingChecksOldestFirst() throws Exception {
        register("old/web", "z", "--ttl none");
        register("old/db", "a", "--ttl none --status down");
        register("old/web", "leased", "--ttl 1h");
        register("old/web", "pod", "--ttl none --meta registry.source=kubernetes:east");
        register("older/web", "other", "--ttl none");
        assertThat(
                        node.grpc(
                                OPERATOR,
                                "Register {'instance': {'key': {'namespace': 'old', 'service': 'web', 'instance_id': 'checked'},"
                                        + " 'checks': [{'name': 'disk', 'status': 'CHECK_STATUS_PASSING'}], 'lease': {'no_ttl': true}}}"))
                .startsWith("OK");
        grant("reader", "old");

        assertThat(json("discover --unchecked -n old").findValuesAsText("instance_id"))
                .containsExactly("z", "a");
        assertThat(json("discover old/db --unchecked").findValuesAsText("instance_id"))
                .containsExactly("a");
        assertThat(run("discover --unchecked -n *")).contains("AGE", "old/web", "old/db", "older/web");
        assertThat(node.command("reader", "discover --unchecked -n *"))
                .contains("old/web")
                .doesNotContain("older/web");
        assertThat(node.command("reader", "discover --unchecked -n older")).startsWith("exit 7");
        assertThat(node.command(OPERATOR, "discover --unchecked --limit 1")).startsWith("exit 2");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(json("discover old/db --unchecked")
                                .findValue("registered_for_millis")
                                .asLong())
                        .as("the age grows in an idle cluster")
                        .isGreaterThan(2_000));
    }

    @Test
    void deregisterAllRemovesOneServiceOnceThatIsConfirmed() throws Exception {
        register("retired/web", "a", "--ttl none");
        register("retired/web", "b", "--ttl 1h --status down");
        register("retired/db", "c", "--ttl 1h");

        assertThat(run("deregister retired/web --all --dry-run")).contains("instance a\ninstance b\n");
        assertThat(node.command(OPERATOR, "deregister retired/web --all"))
                .startsWith("exit 1")
                .contains("2 instances (1 healthy)", "--yes");
        for (String wrong : new String[] {"", " a --all --yes", " a --dry-run", " --all --yes --lease 1"}) {
            assertThat(node.command(OPERATOR, "deregister retired/web" + wrong)).startsWith("exit 2");
        }
        assertThat(node.command(OPERATOR, "deregister */web --all --yes")).startsWith("exit 2");

        assertThat(run("deregister retired/web --all --yes")).contains("Deregistered 2 instances of retired/web.");
        assertThat(json("services -n retired").findValuesAsText("service")).containsExactly("db");
        assertThat(node.command(OPERATOR, "deregister retired/web --all --yes")).startsWith("exit 3");
    }

    @Test
    void theNextOwnerOfADeletedNamespaceInheritsNothing() throws Exception {
        for (String team : new String[] {"shop", "shop2"}) {
            register(team + "/web", "a", "--ttl none");
            run("kv put motd hello -n " + team);
            run("drain " + team + "/web a --yes");
            run("quota set " + team + " --max-instances 5");
            grant(team, team);
        }
        grant("both", "shop", "shop2");
        grant("shop.web", "shop", "shop2");
        long revision = json("kv get motd -n shop").get("modified_revision").asLong();

        assertThat(run("namespaces delete shop --dry-run"))
                .containsPattern("instances +1\noverrides +1\nkeys +1\n")
                .containsPattern("revoke +token:shop\nrevoke +token:shop.web\n")
                .containsPattern("remove rule +token:both discover:shop/\\*\n")
                .doesNotContain("shop2");
        assertThat(node.command(OPERATOR, "namespaces delete shop"))
                .startsWith("exit 1")
                .contains("--yes");
        assertThat(node.command("shop", "namespaces delete shop --yes")).startsWith("exit 7");
        assertThat(run("namespaces delete shop --yes")).contains("Deleted the namespace shop.");

        assertThat(node.command(OPERATOR, "namespaces delete shop --yes")).startsWith("exit 3");
        assertThat(json("namespaces").findValuesAsText("namespace"))
                .contains("shop2")
                .doesNotContain("shop");
        assertThat(json("quota list").findValuesAsText("namespace"))
                .contains("shop2")
                .doesNotContain("shop");
        assertThat(node.command("shop", "services -n shop")).startsWith("exit 7");
        assertThat(node.command("shop.web", "services -n shop2")).startsWith("exit 7");
        assertThat(node.command("both", "services -n shop")).startsWith("exit 7");
        assertThat(node.command("both", "discover shop2/web --all")).contains("DRAINING");
        register("shop/web", "a", "--ttl none");
        assertThat(json("discover shop/web").findValuesAsText("instance_id"))
                .as("not drained")
                .containsExactly("a");
        assertThat(node.command(OPERATOR, "kv get motd -n shop")).startsWith("exit 3");
        run("kv put motd again -n shop");
        assertThat(json("kv get motd -n shop").get("modified_revision").asLong())
                .isGreaterThan(revision);
    }

    @Test
    void liveClientsNeedForceAndThenStayOut() throws Exception {
        register("busy/web", "a", "--ttl 1h");
        register("busy/web", "pod", "--ttl none --meta registry.source=kubernetes:east");
        long lease = json("instance busy/web a").get("lease_id").asLong();

        assertThat(node.command(OPERATOR, "namespaces delete busy --yes"))
                .startsWith("exit 1")
                .contains("busy/web/a", "busy/web/pod", "--force");
        assertThat(node.http(OPERATOR, "DELETE /v1/namespaces/busy"))
                .startsWith("400")
                .contains("NAMESPACE_IN_USE", "busy/web/a");
        assertThat(run("namespaces delete busy --force --yes")).contains("quota clear busy");

        assertThat(node.command(OPERATOR, "register busy/web --id a --endpoint http://host:1"))
                .startsWith("exit 1")
                .contains("was deleted");
        assertThat(run("namespaces")).contains("busy (closed)");
        assertThat(run("losses") + run("hold list") + node.http(OPERATOR, "GET /metrics"))
                .doesNotContain("busy");
        run("quota clear busy");
        register("busy/web", "a", "--ttl 1h");
        assertThat(json("instance busy/web a").get("lease_id").asLong()).isGreaterThan(lease);
    }

    @Test
    void aWatcherSeesALargeNamespaceBecomeEmpty() {
        for (int service = 0; service < 25; service++) {
            String name = "large/s" + service;
            IntStream.range(0, 100)
                    .mapToObj(i -> client.async()
                            .register(InstanceSpec.of(name, "i" + i, "http://host:1")
                                    .withLease(LeasePolicy.withoutTtl())))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        try (InstanceWatch watch = client.watch(WatchQuery.of().inNamespace("large"))) {
            assertThat(watch.awaitSynced(PATIENCE).all()).hasSize(2_500);

            assertThat(run("namespaces delete large --yes")).containsPattern("instances +2500");

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(watch.current().all()).isEmpty());
        }
    }

    @Test
    void theDefaultNamespaceAndPatternsAreRejected() {
        for (String name : new String[] {"default", "*", "sh*"}) {
            assertThat(node.command(OPERATOR, "namespaces delete " + name + " --force --yes"))
                    .startsWith("exit 2");
        }
    }

    private static void register(String service, String id, String options) {
        run("register " + service + " --id " + id + " --endpoint http://host:1 " + options);
    }

    private static void grant(String token, String... namespaces) throws Exception {
        StringBuilder rules = new StringBuilder();
        for (String namespace : namespaces) {
            rules.append(rules.isEmpty() ? "" : ",")
                    .append("{'verbs': ['VERB_DISCOVER'], 'namespace': '" + namespace + "', 'service': '*'}");
        }
        assertThat(node.grpc(
                        OPERATOR,
                        "SetGrant {'who': 'token:%s', 'token_hash': '%s', 'rules': [%s]}"
                                .formatted(token, AuthFixtures.hash(token), rules)))
                .startsWith("OK");
    }

    private static String run(String line) {
        String printed = node.command(OPERATOR, line);
        assertThat(printed).as(line).startsWith("exit 0\n");
        return printed.substring("exit 0\n".length());
    }

    private static JsonNode json(String line) throws Exception {
        return new JsonMapper().readTree(run(line + " -o json"));
    }
}
