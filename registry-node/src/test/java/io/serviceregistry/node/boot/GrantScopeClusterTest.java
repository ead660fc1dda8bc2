package io.serviceregistry.node.boot;

import static io.serviceregistry.node.core.permission.AccessVerb.DISCOVER;
import static io.serviceregistry.node.core.permission.AccessVerb.OPERATE;
import static io.serviceregistry.node.core.permission.AccessVerb.REGISTER;
import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static io.serviceregistry.node.testkit.AuthFixtures.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the permission to register a service reaches neither Consul nodes nor, through probes, other hosts. The test acts as a trusted
 * proxy, and two loopback addresses stand for the hosts of an application and a database.
 */
class GrantScopeClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String APP_HOST = "127.0.0.2";
    private static final String DATABASE_HOST = "127.0.0.1";

    /** The paths that the database has been asked for. */
    private static final Set<String> DATABASE_REQUESTS = ConcurrentHashMap.newKeySet();

    @TempDir
    private static Path directory;

    private static InProcessCluster nodes;
    private static ClusterHttpClient root;
    private static HttpServer app;
    private static HttpServer database;

    @BeforeAll
    static void start() throws Exception {
        database = server(DATABASE_HOST);
        database.createContext("/", exchange -> {
            DATABASE_REQUESTS.add(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        app = server(APP_HOST);
        app.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            exchange.getResponseHeaders().add("Location", path.equals("/moved") ? "/up" : uri(database) + path);
            exchange.sendResponseHeaders(path.equals("/up") ? 200 : 307, -1);
            exchange.close();
        });
        Path operators = Files.writeString(directory.resolve("operators"), "root " + AuthFixtures.hash("root"));
        nodes = new InProcessCluster(3, directory, InProcessCluster.QUICK_STOP + """
                auth: {operators: '%s', trusted-proxies: 127.0.0.1}
                checks: {allow: loopback}
                consul: {enabled: true}
                """.formatted(operators));
        root = new ClusterHttpClient(nodes).withToken(token("root"));
        await().atMost(TIMEOUT).untilAsserted(() -> setMode("CLOSED"));
        nodes.startReplica("r1");
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> root.ok("GET", "r1", "/v1/grants", ""));
    }

    @AfterAll
    static void stop() throws Exception {
        app.stop(0);
        database.stop(0);
        nodes.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3", "r1"})
    void anApplicationHasItsOwnAddressProbedButNoOther(String node) throws Exception {
        String service = "own-" + node;
        ClusterHttpClient caller = caller(service, rule(REGISTER, service));

        assertNeeds("operate:default/" + service, register(caller, node, service, uri(database), "/denied"));
        assertOk(register(caller, node, service, uri(app), "/moved"));

        awaitCheck(service, "passing", "HTTP 200");
        assertThat(DATABASE_REQUESTS).doesNotContain("/denied");
    }

    @Test
    void aHostNameMustResolveToTheCaller() throws Exception {
        ClusterHttpClient caller = caller("named", rule(REGISTER, "named"));
        String byName = "http://localhost:" + database.getAddress().getPort();

        assertNeeds("operate:default/named", register(caller, "n1", "named", byName, "/named"));
        assertOk(register(caller.from(DATABASE_HOST), "n1", "named", byName, "/named"));

        awaitCheck("named", "passing", "HTTP 200");
    }

    @Test
    void aPipelineNeedsOperateOnceAndItsProbeThenStays() throws Exception {
        ClusterHttpClient pipeline = caller("db", rule(REGISTER, "db"), rule(OPERATE, "db"));
        assertOk(register(pipeline, "n1", "db", uri(database), "/db"));
        awaitCheck("db", "passing", "HTTP 200");

        ClusterHttpClient caller = caller("db", rule(REGISTER, "db"));
        assertOk(register(caller, "n2", "db", uri(database), "/db"));
        assertOk(updateChecks(caller, "db", "/db", "'failures': 1"));
        assertNeeds("operate:default/db", updateChecks(caller, "db", "/drop", "'failures': 1"));
        assertNeeds("operate:default/db", updateChecks(caller, "db", "/db", "'method': 'POST'"));
        assertNeeds("operate:default/db", register(caller, "n2", "db", uri(database), "/drop"));

        DATABASE_REQUESTS.remove("/db");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(DATABASE_REQUESTS).contains("/db"));
        assertThat(DATABASE_REQUESTS).doesNotContain("/drop");
    }

    @Test
    void anUpdateCannotAddAProbeOfAnotherHost() throws Exception {
        ClusterHttpClient caller = caller("later", rule(REGISTER, "later"));
        assertOk(send(caller, "POST", "n1", instances("later"), """
                {'instance': {'key': {'instance_id': 'i'}, 'endpoints': [{'uri': '%s'}], 'lease': {'no_ttl': true}}}""".formatted(uri(database))));

        assertNeeds("operate:default/later", updateChecks(caller, "later", "/later", "'failures': 1"));
    }

    @Test
    void aRedirectLeadsToAnotherHostOnlyWithOperate() throws Exception {
        ClusterHttpClient caller = caller("hop", rule(REGISTER, "hop"));
        String service = "{'Name': 'hop', 'Check': {'HTTP': '%s/hop', 'Interval': '1s'}}".formatted(uri(app));
        assertOk(consul(caller, "agent/service/register", service));
        awaitCheck("hop", "critical", "needs the permission operate");

        // Neither a repetition nor the changes of an operator lift the restriction.
        String revision = check("hop").get("ModifyIndex").asText();
        assertOk(consul(caller, "agent/service/register", service));
        assertThat(check("hop").get("ModifyIndex").asText()).isEqualTo(revision);
        assertOk(consul(root.from(APP_HOST), "agent/service/maintenance/hop?enable=true", ""));
        assertOk(consul(root.from(APP_HOST), "agent/service/maintenance/hop?enable=false", ""));
        assertStaysUnrequested("/hop");

        assertOk(consul(caller("hop", rule(REGISTER, "hop"), rule(OPERATE, "hop")), "agent/service/register", service));
        awaitCheck("hop", "passing", "HTTP 200");
    }

    @ParameterizedTest
    @CsvSource({"rezoned, 127.0.0.2, b, zone, b", "readdressed, 127.0.0.3, '', uri, http://127.0.0.3:80"})
    void aChangeOfItsConsulNodeKeepsAProbeConfined(String name, String address, String zone, String field, String value)
            throws Exception {
        ClusterHttpClient caller = caller(name, rule(REGISTER, name), nodeRule(REGISTER, name));
        String service = "{'Name': '%s', 'Check': {'HTTP': '%s/%s', 'Interval': '1s'}}".formatted(name, uri(app), name);
        assertOk(send(caller, "PUT", "n2", "/_node/" + name + "/v1/agent/service/register", service));
        awaitCheck(name, "critical", "needs the permission operate");

        String node = "{'Node': '%s', 'Address': '%s', 'NodeMeta': {%s}}"
                .formatted(name, address, zone.isEmpty() ? "" : "'zone': '" + zone + "'");
        assertOk(consul(caller, "catalog/register", node));

        assertThat(root.ok("GET", "n2", instances(name) + "?filter=all", "").findValuesAsText(field))
                .as("the node registers the service again")
                .contains(value);
        assertStaysUnrequested("/" + name);
    }

    @Test
    void theChecksOfConsulServicesAndNodesFollowTheSameRule() throws Exception {
        ClusterHttpClient caller = caller("shop", rule(REGISTER, "shop"), nodeRule(REGISTER, APP_HOST));
        String foreign = "'HTTP': '%s/consul', 'Interval': '1s'".formatted(uri(database));
        String own = "'HTTP': '%s/up', 'Interval': '1s'".formatted(uri(app));

        assertNeeds(
                "operate:default/shop",
                consul(caller, "agent/service/register", "{'Name': 'shop', 'Check': {" + foreign + "}}"));
        assertOk(consul(caller, "agent/service/register", "{'Name': 'shop', 'Check': {" + own + "}}"));
        assertNeeds(
                "operate:default/shop",
                consul(caller, "agent/check/register", "{'Name': 'c', 'ServiceID': 'shop', " + foreign + "}"));
        assertNeeds(
                "operate:_node/" + APP_HOST, consul(caller, "agent/check/register", "{'Name': 'n', " + foreign + "}"));
        assertOk(consul(caller, "agent/check/register", "{'Name': 'n', " + own + "}"));
        assertOk(consul(caller, "agent/check/deregister/n", ""));
        // The nodes store the checks of the catalog, but never run them.
        assertOk(consul(caller, "catalog/register", """
                {'Node': 'elsewhere', 'Address': '%s', 'Service': {'Service': 'shop', 'ID': 'other'},
                 'Check': {'Name': 'k', 'ServiceID': 'other', 'Definition': {%s}}}""".formatted(DATABASE_HOST, foreign)));

        awaitCheck("shop", "passing", "HTTP 200");
        assertThat(DATABASE_REQUESTS).doesNotContain("/consul");
    }

    @Test
    void anOpenClusterReportsTheProbesThatItWouldReject() throws Exception {
        ClusterHttpClient caller = caller("early", rule(REGISTER, "early-*"));
        setMode("OPEN");
        try {
            assertOk(register(caller, "n1", "early-app", uri(app), "/up"));
            assertOk(register(caller, "n1", "early-db", uri(database), "/early"));
        } finally {
            setMode("CLOSED");
        }

        assertThat(root.send("GET", "n1", "/v1/missing-rights", "").body())
                .contains("OPERATE on default/early-db")
                .doesNotContain("early-app");
        awaitCheck("early-db", "passing", "HTTP 200");
    }

    @Test
    void aWildcardForServicesDoesNotCoverConsulNodes() throws Exception {
        String heartbeat = "/_node/web-1/v1/agent/heartbeat";
        String body = "{'TTL': '1h'}";
        for (AccessRule rule : List.of(rule(REGISTER, "web-*"), new AccessRule(List.of(REGISTER), "*", "web-*"))) {
            assertNeeds("register:_node/web-1", send(caller("web", rule), "PUT", "n1", heartbeat, body));
        }
        for (AccessRule rule : List.of(nodeRule(REGISTER, "web-*"), rule(REGISTER, "web-1"), rule(REGISTER, "*"))) {
            assertOk(send(caller("web", rule), "PUT", "n1", heartbeat, body));
        }

        // Both callers may discover the same services, so they could be given the same cached response.
        ClusterHttpClient team = caller("team", rule(DISCOVER, "web-*"));
        ClusterHttpClient fleet = caller("fleet", rule(DISCOVER, "web-*"), nodeRule(DISCOVER, "web-*"));
        assertThat(fleet.send("GET", "n1", "/v1/catalog/nodes", "").body()).contains("web-1");
        assertThat(team.send("GET", "n1", "/v1/catalog/nodes", "").body()).doesNotContain("web-1");
    }

    @Test
    void aRuleForNodesCoversNoService() throws Exception {
        ClusterHttpClient agent = caller("agent", nodeRule(REGISTER, "*"));

        assertThat(consul(agent, "agent/service/register", "{'Name': 'web-1'}").statusCode())
                .isEqualTo(403);
        HttpResponse<String> reserved = send(agent, "POST", "n1", "/v1/namespaces/_node/services/a/instances", """
                {'instance': {'key': {'instance_id': 'i'}, 'lease': {'no_ttl': true}}}""");
        assertThat(reserved.statusCode()).isEqualTo(400);
        assertThat(reserved.body()).contains("Consul nodes");
    }

    @Test
    void theSimpleApiRejectsRolesThatWouldRestrictNothing() throws Exception {
        String body = "{'service': 'roles', 'address': '%s', 'authorizedRoles': [%s]}";

        HttpResponse<String> response = send(root, "POST", "n1", "/register", body.formatted(uri(app), "'admin'"));

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("authorizedRoles", "discover");
        assertOk(send(root, "POST", "n1", "/register", body.formatted(uri(app), "")));
    }

    /** Sets the rules of a token, and returns a client that uses it on the application's host. */
    private static ClusterHttpClient caller(String name, AccessRule... rules) throws Exception {
        root.grant("n1", grant(name, rules));
        return root.withToken(token(name)).from(APP_HOST);
    }

    private static AccessRule nodeRule(AccessVerb verb, String node) {
        return new AccessRule(List.of(verb), "_node", node);
    }

    private static void setMode(String mode) throws Exception {
        assertOk(send(root, "PUT", "n1", "/v1/access-mode", "{'mode': 'ACCESS_MODE_" + mode + "'}"));
    }

    private static HttpResponse<String> register(
            ClusterHttpClient caller, String node, String service, String uri, String path) throws Exception {
        return send(caller, "POST", node, instances(service), """
                {'instance': {'key': {'instance_id': 'i'}, 'endpoints': [{'uri': '%s'}], 'lease': {'no_ttl': true},
                 'checks': [%s]}}""".formatted(uri, probed(path, "'failures': 2")));
    }

    private static HttpResponse<String> updateChecks(ClusterHttpClient caller, String service, String path, String more)
            throws Exception {
        String body = "{'checks': {'checks': [" + probed(path, more) + "]}}";
        return send(caller, "PATCH", "n3", instances(service) + "/i", body);
    }

    private static String probed(String path, String more) {
        return "{'name': 'web', 'probe': {'kind': 'PROBE_KIND_HTTP', 'path': '%s', 'interval_millis': 1000, %s}}"
                .formatted(path, more);
    }

    private static String instances(String service) {
        return "/v1/namespaces/default/services/" + service + "/instances";
    }

    private static HttpResponse<String> consul(ClusterHttpClient caller, String route, String body) throws Exception {
        return send(caller, "PUT", "n2", "/v1/" + route, body);
    }

    private static HttpResponse<String> send(
            ClusterHttpClient caller, String method, String node, String path, String body) throws Exception {
        return caller.send(method, node, path, body.replace('\'', '"'));
    }

    private static JsonNode check(String service) throws Exception {
        return root.ok("GET", "n1", "/v1/health/checks/" + service, "").get(0);
    }

    private static void awaitCheck(String service, String status, String output) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(root.ok("GET", "n1", "/v1/health/checks/" + service, ""))
                        .anySatisfy(check -> {
                            assertThat(check.get("Status").asText()).isEqualTo(status);
                            assertThat(check.get("Output").asText()).contains(output);
                        }));
    }

    private static void assertStaysUnrequested(String path) {
        await().during(Duration.ofSeconds(3))
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(DATABASE_REQUESTS).doesNotContain(path));
    }

    private static void assertOk(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private static void assertNeeds(String rule, HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(403);
        assertThat(response.body()).contains("add the rule " + rule);
    }

    private static HttpServer server(String host) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(host, 0), 0);
        server.start();
        return server;
    }

    private static String uri(HttpServer server) {
        return "http://" + server.getAddress().getHostString() + ':'
                + server.getAddress().getPort();
    }
}
