package io.serviceregistry.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.serviceregistry.examples.RestClient.Language;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Python, Node.js and Go example clients at the same time against three node processes that enforce access control. */
@LongForm
class RestClientsClusterTest {
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final String TOKEN = AuthFixtures.token("root");
    private static final String SERVICES = "/v1/namespaces/shop/services/";
    private static final String REGISTERED = "registered with lease ";
    private static final String WATCHED = "instances of payments: ";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<Language, List<String>> commands = new EnumMap<>(Language.class);
    private final List<RestClient> started = new ArrayList<>();

    @TempDir
    private Path directory;

    private NodeProcesses nodes;
    private List<RestClient> clients;

    @AfterEach
    void stop() {
        started.forEach(client -> client.process().close());
        nodes.close();
    }

    @Test
    void eachClientSurvivesFailuresOfTheRegistryAndDeregistersOnSigterm() throws IOException {
        Path operators = Files.writeString(directory.resolve("operators"), "root " + AuthFixtures.hash("root"));
        nodes = NodeProcesses.planned(3, directory, NodeEnvironment.LOOPBACK)
                .withHttp(3)
                .withSettings(id -> "auth: {mode: closed, operators: '%s'}".formatted(operators));
        Stream.of(Language.values())
                .filter(Language::isInstalled)
                .forEach(language -> commands.put(language, language.build(directory)));

        clients = startClients(TOKEN); // before the cluster exists
        nodes.startAndAwait();
        awaitRenewals(1);
        awaitWatched("[]");
        register("p0");

        surviveTheDeathOfEachNode();
        keepTheLeaseThroughAnOutageLongerThanItsTtl();
        registerAgainAfterTheClusterLosesItsData();
        registerAgainAfterAnOperatorRemovesTheInstance();
        exitWhenTheTokenIsRejected();
        exitWhenAnotherProcessReplacesTheInstance();
        deregisterOnSigtermWhileANodeIsDown();

        assumeTrue(
                commands.size() == Language.values().length,
                "only these languages are installed: " + commands.keySet());
    }

    private void surviveTheDeathOfEachNode() {
        String previous = "p0";
        for (String node : nodes.ids()) {
            nodes.kill(node);
            String next = "after-" + node;
            register(next);
            remove(SERVICES + "payments/instances/" + previous);
            awaitWatched("[" + next + " http://10.0.0.7:8080]");
            awaitRenewals(1);
            previous = next;
            nodes.start(node);
            patiently().until(() -> send(node, "GET", "/readyz", "").statusCode() == 200);
        }
    }

    private void keepTheLeaseThroughAnOutageLongerThanItsTtl() {
        nodes.close();
        patiently()
                .during(TTL.plusSeconds(1))
                .until(() ->
                        clients.stream().allMatch(client -> client.process().isAlive()));
        awaitWatched("[after-n3 http://10.0.0.7:8080]");
        nodes.startAndAwait();
        register("after-outage");
        awaitWatched("[after-n3 http://10.0.0.7:8080, after-outage http://10.0.0.7:8080]");
        awaitRenewals(1);
    }

    private void registerAgainAfterTheClusterLosesItsData() throws IOException {
        nodes.close();
        for (String node : nodes.ids()) {
            Files.move(nodes.dataDirectory(node), directory.resolve("lost-" + node));
        }
        nodes.startAndAwait();
        register("after-loss");
        awaitWatched("[after-loss http://10.0.0.7:8080]");
        awaitRenewals(2);
    }

    private void registerAgainAfterAnOperatorRemovesTheInstance() {
        clients.forEach(client -> remove(path(client)));
        awaitRenewals(3);
    }

    private void exitWhenTheTokenIsRejected() {
        String wrong = AuthFixtures.wrongToken("root");
        for (RestClient client : startClients(wrong)) {
            assertThat(client.process().awaitExit()).as("%s", client).isEqualTo(1);
            assertThat(client.lines("failed: UNAUTHENTICATED")).as("%s", client).hasSize(1);
            assertThat(client.lines("")).noneMatch(line -> line.contains(wrong));
        }
    }

    private void exitWhenAnotherProcessReplacesTheInstance() {
        List<RestClient> replaced = clients;
        clients = startClients(TOKEN);
        for (RestClient client : replaced) {
            assertThat(client.process().awaitExit()).as("%s", client).isEqualTo(1);
            assertThat(client.lines("failed: LEASE_REPLACED")).as("%s", client).hasSize(1);
        }
        awaitRenewals(1);
        awaitWatched("[after-loss http://10.0.0.7:8080]");
    }

    private void deregisterOnSigtermWhileANodeIsDown() {
        nodes.kill("n3");
        awaitRenewals(1);
        clients.forEach(client -> client.process().signal("TERM"));
        for (RestClient client : clients) {
            assertThat(client.process().awaitExit()).as("%s", client).isZero();
            // An instance that had only expired would still be returned.
            patiently().until(() -> send("GET", path(client), "").statusCode() == 404);
            assertThat(client.lines("deregistered")).as("%s", client).hasSize(1);
        }
    }

    private List<RestClient> startClients(String token) {
        Map<String, String> variables = Map.of(
                "REGISTRY_URLS",
                nodes.httpAddresses().stream().map(at -> "http://" + at).collect(Collectors.joining(",")),
                "REGISTRY_TOKEN",
                token,
                "REGISTRY_NAMESPACE",
                "shop",
                "REGISTRY_TTL_MILLIS",
                Long.toString(TTL.toMillis()));
        List<RestClient> group = new ArrayList<>();
        commands.forEach((language, program) -> {
            List<String> command = new ArrayList<>(program);
            // The id must be percent-encoded in a path.
            command.addAll(List.of("orders", "a/" + language + '?', "http://10.0.0.8:8080", "payments"));
            group.add(RestClient.start(language, command, variables, directory));
        });
        started.addAll(group);
        return group;
    }

    private static String path(RestClient client) {
        return SERVICES + "orders/instances/a%2F" + client.language() + "%3F";
    }

    /** Waits until each client has registered exactly this many times, and then renews its latest lease. */
    private void awaitRenewals(int registrations) {
        Map<Language, String> firstCounts = new EnumMap<>(Language.class);
        patiently().untilAsserted(() -> {
            for (RestClient client : clients) {
                List<String> lines = client.lines(REGISTERED);
                assertThat(lines).as("%s", client).hasSize(registrations);
                String instance =
                        send("GET", path(client) + "?with_lease_state=true", "").body();
                assertThat(REGISTERED + field(instance, "lease_id")).isEqualTo(lines.get(registrations - 1));
                String count = field(instance, "renewals");
                assertThat(count)
                        .as("%s", client)
                        .isNotEqualTo(firstCounts.computeIfAbsent(client.language(), any -> count));
            }
        });
    }

    private void awaitWatched(String instances) {
        for (RestClient client : clients) {
            patiently()
                    .untilAsserted(() ->
                            assertThat(client.lines(WATCHED)).as("%s", client).endsWith(WATCHED + instances));
        }
    }

    private void register(String id) {
        String body = """
                {"instance": {"key": {"instance_id": "%s"}, "endpoints": [{"uri": "http://10.0.0.7:8080"}],
                 "lease": {"no_ttl": true}}}""".formatted(id);
        patiently()
                .until(() -> send("POST", SERVICES + "payments/instances", body).statusCode() == 200);
    }

    /** Removes an instance. The status is 404 if an attempt without a response has removed it. */
    private void remove(String path) {
        patiently()
                .until(() -> List.of(200, 404).contains(send("DELETE", path, "").statusCode()));
    }

    private HttpResponse<String> send(String method, String path, String body)
            throws IOException, InterruptedException {
        return send(nodes.isRunning("n1") ? "n1" : "n2", method, path, body);
    }

    private HttpResponse<String> send(String node, String method, String path, String body)
            throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://" + nodes.member(node).http() + path))
                        .header("authorization", "Bearer " + TOKEN)
                        .timeout(Duration.ofSeconds(30))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static String field(String json, String name) {
        Matcher value = Pattern.compile('"' + name + "\":\"(\\d+)\"").matcher(json);
        assertThat(value.find()).as("%s in %s", name, json).isTrue();
        return value.group(1);
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(2)).ignoreExceptionsInstanceOf(IOException.class);
    }
}
