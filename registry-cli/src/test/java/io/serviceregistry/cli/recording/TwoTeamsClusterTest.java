package io.serviceregistry.cli.recording;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.serviceregistry.cli.agent.AgentProcess;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.PermissionDeniedException;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceSummary;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ServicesQuery;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.protocol.xds.TestXdsClient;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.OperationNotSupportedException;
import javax.naming.directory.InitialDirContext;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two teams have a service named web on one node with access control. Each address of an instance tells its team. */
@Timeout(240)
class TwoTeamsClusterTest {
    private static final String SHOP = "192.0.2.1";
    private static final String PAY = "192.0.2.2";
    private static final Map<String, String> TEAMS = Map.of("shop", SHOP, "pay", PAY);
    private static final Pattern ADDRESS = Pattern.compile("192\\.0\\.2\\.\\d+");
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    private final int dnsPort = FreePorts.find(1).get(0);
    private RecordedNode node;

    @BeforeEach
    void start() throws Exception {
        node = new RecordedNode(
                "teams",
                folder.resolve("node"),
                "eureka: {enabled: true, namespace: pay}\nxds: {enabled: true}\nconsul: {enabled: true}\ndns: {enabled: true, port: "
                        + dnsPort + "}\n");
        grant("shop", "shop");
        grant("pay", "pay");
        assertThat(node.grpc(RecordedNode.OPERATOR, "SetAccessMode {'mode': 'ACCESS_MODE_CLOSED'}"))
                .startsWith("OK");
        TEAMS.forEach((team, address) -> {
            try (RegistryClient client = builder(team).build()) {
                client.register(
                        InstanceSpec.of("web", "1", "http://" + address + ":80").withLease(LeasePolicy.withoutTtl()));
            }
        });
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aTeamGetsItsOwnInstancesInEveryProtocolAndTheOthersOnceThatIsGranted() throws Exception {
        for (String team : TEAMS.keySet()) {
            for (String namespace : TEAMS.keySet()) {
                assertAll(lookups(team, namespace), team.equals(namespace) ? List.of(TEAMS.get(team)) : List.of());
            }
            assertAll(listsOfAll(team), List.of(TEAMS.get(team)));
            assertThat(node.command(team, "services -n *"))
                    .contains(team + "/web")
                    .containsOnlyOnce("/web");
            assertThat(node.http(team, "GET /v1/changes?namespace=*"))
                    .containsOnlyOnce("\"namespace\"")
                    .contains('"' + team + '"');
            assertThat(node.command(team, "discover " + team + "/missing")).doesNotContain("another namespace");
        }

        grant("shop", "shop", "pay");

        assertAll(lookups("shop", "pay"), List.of(PAY));
        assertAll(listsOfAll("shop"), List.of(PAY, SHOP));
        assertAll(lookups("pay", "shop"), List.of());
    }

    @Test
    void theSimpleApiShowsNoInstanceOfATeam() throws Exception {
        for (String caller : List.of("shop", RecordedNode.OPERATOR)) {
            for (String path : List.of("/discover/web", "/services/web/instances", "/discover/shop%2Fweb")) {
                assertThat(addresses(node.http(caller, "GET " + path))).as(path).isEmpty();
            }
        }
        assertThat(node.http(RecordedNode.OPERATOR, "GET /services"))
                .startsWith("200")
                .doesNotContain("web");
    }

    @Test
    void dnsShowsOnlyWhatAnonymousMayDiscover() throws Exception {
        assertThatThrownBy(() -> resolve("web.service.shop.ns.consul"))
                .isInstanceOf(OperationNotSupportedException.class);

        assertThat(node.command(RecordedNode.OPERATOR, "grant set anonymous --allow discover:shop/*"))
                .startsWith("exit 0");

        assertThat(resolve("web.service.shop.ns.consul")).isEqualTo(SHOP);
        assertThat(resolve("c0000201.addr.dc1.consul")).isEqualTo(SHOP);
        assertThatThrownBy(() -> resolve("web.service.pay.ns.consul"))
                .isInstanceOf(OperationNotSupportedException.class);

        assertThat(node.command(
                        RecordedNode.OPERATOR, "grant set anonymous --allow discover:shop/* --allow discover:pay/*"))
                .startsWith("exit 0");

        assertThat(resolve("web.service.pay.ns.dc1.dc.consul")).isEqualTo(PAY);
    }

    @Test
    void aWatchOfAllNamespacesFollowsNewNamespacesAndGrants() throws Exception {
        try (RegistryClient shop = builder("shop").build();
                RegistryClient root = builder(RecordedNode.OPERATOR).build();
                InstanceWatch watch = shop.watch(WatchQuery.of("*/web"))) {
            watch.awaitSynced(PATIENCE);
            for (String service : List.of("pay/web", "new/web", "shop/db", "shop/web")) {
                root.register(InstanceSpec.of(service, "2", "http://host:1").withLease(LeasePolicy.withoutTtl()));
            }
            eventually().untilAsserted(() -> assertThat(keys(watch)).containsExactly("shop/web/1", "shop/web/2"));

            grant("shop", "shop", "new");

            eventually()
                    .untilAsserted(
                            () -> assertThat(keys(watch)).containsExactly("new/web/2", "shop/web/1", "shop/web/2"));
            assertThat(shop.allServices(ServicesQuery.of("*").withPageSize(1)).map(ServiceSummary::service))
                    .containsExactly("new/web", "shop/db", "shop/web");
        }
    }

    @Test
    void aWatchOfAllNamespacesCannotFailOver() {
        try (RegistryClient client = builder("shop").build();
                InstanceWatch watch =
                        client.discovery(ClusterChoice.failover(1)).watch(WatchQuery.of("*/web"))) {
            assertThatThrownBy(() -> watch.awaitSynced(PATIENCE))
                    .hasMessageContaining("one namespace, because failover");
        }
    }

    @Test
    void consulsListsOfAllNamespacesShowATeamOnlyItsOwn() throws Exception {
        for (String team : TEAMS.keySet()) {
            String rules = " --allow register,discover,lock,kv-read,kv-write:" + team + "/*";
            assertThat(node.command(RecordedNode.OPERATOR, "grant set token:" + team + rules))
                    .startsWith("exit 0");
            for (String write : List.of(
                    "/_node/host/v1/agent/service/register?ns=TEAM {'Name': 'TEAM-api', 'Check': {'TTL': '1h'}}",
                    "/v1/kv/TEAM-key?ns=TEAM x",
                    "/_node/host/v1/session/create?ns=TEAM {'Checks': []}")) {
                assertThat(node.http(team, "PUT " + write.replace("TEAM", team)))
                        .startsWith("200");
            }
        }

        for (String path : List.of(
                "catalog/services?",
                "catalog/node-services/host?",
                "health/node/host?",
                "health/state/any?",
                "kv/?recurse&",
                "kv/?keys&",
                "session/list?")) {
            // The operator comes first, so that a shared response would have both teams.
            String request = "GET /v1/" + path + "ns=*";
            assertThat(node.http(RecordedNode.OPERATOR, request)).as(path).contains("shop", "pay");
            assertThat(node.http("shop", request)).as(path).contains("shop").doesNotContain("pay");
            assertThat(node.http("pay", request)).as(path).contains("pay").doesNotContain("shop");
        }
    }

    @Test
    void aMissNamesOnlyTheNamespacesThatTheCallerMaySee() throws Exception {
        grant("shop", "shop", "default");

        for (String line : List.of("discover web", "discover web --wait 1ms", "watch web --once")) {
            assertThat(node.command("shop", line))
                    .as(line)
                    .contains("exists in another namespace: shop/web")
                    .doesNotContain("pay/");
        }
        assertThat(node.command(RecordedNode.OPERATOR, "discover web")).contains("namespace: pay/web, shop/web.");
        try (RegistryClient client = builder("shop").build();
                ServiceView view = client.view(ViewQuery.of("default/web"))) {
            view.awaitSynced(PATIENCE);
            assertThat(view.otherNamespaces()).containsExactly("shop");
        }
    }

    @Test
    void commandsTakeAQualifiedNameUnlessTheOptionDiffers() {
        for (String line : List.of(
                "register shop/api --id a --endpoint http://host:1 --ttl 1h",
                "renew shop/api a",
                "update shop/api a --weight 5",
                "weight show shop/api",
                "weight set shop/api a --weight 7",
                "drain shop/api a --yes",
                "undrain shop/api a",
                "drain --service shop/api --yes",
                "undrain --service shop/api",
                "consumers shop/api",
                "history shop/api",
                "watch shop/api shop/web --once",
                "discover shop/api -n shop",
                "deregister shop/api a")) {
            assertThat(node.command(RecordedNode.OPERATOR, line)).as(line).startsWith("exit 0");
        }
        for (String line : List.of(
                "discover shop/web -n pay",
                "history shop/web -n pay",
                "watch shop/web pay/web --once",
                "watch shop/web db --once",
                "discover shop/",
                "discover a/b/c")) {
            assertThat(node.command(RecordedNode.OPERATOR, line)).as(line).startsWith("exit 2");
        }
    }

    @Test
    void anExportOfAServiceAndAnIdExplainsTheNameOfAnInstance() throws Exception {
        assertThat(export(RecordedNode.OPERATOR, "web/1")).contains("for one instance, write NAMESPACE/SERVICE/ID");
    }

    @Test
    void anImportRejectsOptionsThatNameDifferentNamespaces() {
        assertThat(node.command(
                        RecordedNode.OPERATOR, "backup import any.backup --service shop/web --overrides pay/web"))
                .startsWith("exit 2")
                .contains("services of one namespace");
    }

    @Test
    void aJavaClientUsesItsNamespaceUnlessACallNamesOne() {
        List<String> intercepted = new CopyOnWriteArrayList<>();
        ClientInterceptor interceptor = new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                intercepted.add(method.getFullMethodName());
                return next.newCall(method, options);
            }
        };
        try (RegistryClient client = builder("shop").interceptor(interceptor).build()) {
            InstanceKey key = InstanceKey.of("web", "1");
            client.update(new InstanceUpdate(key, 0, 0, ReportedStatus.DRAINING, null, null, null));

            assertThat(client.getInstance(key).instance().status()).isEqualTo(EffectiveStatus.DRAINING);
            assertThat(client.keepRegistered(InstanceSpec.of("db", "1", "http://host:1"))
                            .spec()
                            .key())
                    .hasToString("shop/db/1");
            assertThat(client.discover(ServiceQuery.of("web")).total()).isEqualTo(1);
            assertThatThrownBy(() -> client.discover(ServiceQuery.of("web").inNamespace("default")))
                    .isInstanceOf(PermissionDeniedException.class)
                    .hasMessageContaining("default/web");
            client.deregister(key);
            assertThat(client.discover(ServiceQuery.of("shop/web")).total()).isZero();
        }
        assertThat(intercepted).contains("registry.v1.DiscoveryService/Discover");
    }

    @Test
    void anAgentKeepsTheNamespacesOfItsCallersApartAlsoDuringAnOutage() throws Exception {
        grant("agent", "_node");
        grant("shop", "shop", "pay");
        Path token = Files.writeString(folder.resolve("agent.token"), AuthFixtures.token("agent"));
        AgentProcess agent = new AgentProcess(
                folder.resolve("agent"),
                List.of(
                        "--address=" + node.places.get("grpc"),
                        "--token-file=" + token,
                        "--consul-config=" + Files.createDirectory(folder.resolve("consul.d")),
                        "--consul-port=0",
                        "--consul-node=host",
                        "--consul-data-dir=data"));
        try {
            for (String team : TEAMS.keySet()) {
                eventually().untilAsserted(() -> {
                    assertThat(call(
                                    agent,
                                    team,
                                    team,
                                    "PUT /v1/agent/service/register",
                                    "{'Name': 'api', 'Address': '" + TEAMS.get(team) + "'}"))
                            .startsWith("200");
                    assertThat(node.http(team, "GET /v1/health/service/api?ns=" + team))
                            .contains(TEAMS.get(team), "serfHealth");
                });
            }
            assertThat(call(agent, "pay", "shop", "PUT /v1/agent/service/deregister/api", ""))
                    .startsWith("403");
            Runnable reads =
                    () -> TEAMS.forEach((namespace, address) -> eventually().untilAsserted(() -> {
                        assertThat(addresses(call(agent, "shop", namespace, "GET /v1/health/service/web?cached", "")))
                                .containsExactly(address);
                        assertThat(addresses(call(agent, "shop", namespace, "GET /v1/agent/services", "")))
                                .containsExactly(address);
                        assertThat(addresses(call(agent, "pay", "shop", "GET /v1/health/service/web?cached", "")))
                                .isEmpty();
                        assertThat(addresses(call(agent, "pay", "shop", "GET /v1/agent/services", "")))
                                .isEmpty();
                    }));
            reads.run();

            assertThat(node.inspector.node().stop()).isEmpty();

            reads.run();
        } finally {
            agent.process.destroyForcibly().onExit().join();
        }
    }

    /** Returns the ways in which a team can look up the service of a namespace. */
    private Map<String, Callable<String>> lookups(String team, String namespace) {
        Map<String, Callable<String>> ways = reads(team, namespace);
        ways.put("gRPC", () -> node.grpc(team, "Discover {'namespace': '" + namespace + "', 'service': 'web'}"));
        ways.put("export", () -> export(team, namespace + "/web"));
        ways.put("export of an instance", () -> export(team, namespace + "/web/1"));
        if (namespace.equals("pay")) {
            ways.put("Eureka", () -> node.http(team, "GET /eureka/apps/WEB"));
        }
        ways.put("REST", () -> node.http(team, "GET /v1/namespaces/" + namespace + "/services/web/instances"));
        ways.put("discover", () -> node.command(team, "discover " + namespace + "/web"));
        ways.put("Java", () -> {
            try (RegistryClient client = builder(team).build()) {
                return client.discover(ServiceQuery.of(namespace + "/web")).toString();
            } catch (PermissionDeniedException denied) {
                return "";
            }
        });
        ways.put("xDS", () -> {
            ManagedChannel channel = ManagedChannelBuilder.forTarget(node.places.get("grpc"))
                    .usePlaintext()
                    .build();
            try (TestXdsClient envoy = new TestXdsClient(channel)
                    .withMetadata("token", AuthFixtures.token(team))
                    .withMetadata("namespace", namespace)) {
                return envoy.subscribe(TestXdsClient.EDS, "web")
                        .accept(TestXdsClient.EDS)
                        .toString();
            } finally {
                channel.shutdownNow();
            }
        });
        return ways;
    }

    private Map<String, Callable<String>> listsOfAll(String team) {
        Map<String, Callable<String>> ways = reads(team, "*");
        ways.put("Prometheus, all services", () -> node.http(team, "GET /prometheus/sd?namespace=*"));
        ways.put("watch, all services", () -> node.command(team, "watch -n * --once"));
        ways.put(
                "template, all services",
                () -> render(team, "{{#services */}}{{#instances}}{{host}} {{/instances}}{{/services}}"));
        return ways;
    }

    /** Returns the reads that take one namespace or all. */
    private Map<String, Callable<String>> reads(String team, String namespace) {
        return new TreeMap<>(Map.of(
                "Prometheus", () -> node.http(team, "GET /prometheus/sd?service=web&namespace=" + namespace),
                "Consul health", () -> node.http(team, "GET /v1/health/service/web?ns=" + namespace),
                "Consul catalog", () -> node.http(team, "GET /v1/catalog/service/web?ns=" + namespace),
                "REST watch", () -> node.http(team, "GET /v1/watch?services=web&namespace=" + namespace),
                "watch", () -> node.command(team, "watch " + namespace + "/web --once"),
                "template", () -> render(team, "{{#service " + namespace + "/web}}{{host}} {{/service}}")));
    }

    private String export(String team, String name) throws Exception {
        Path directory = Files.createTempDirectory(folder, "export");
        StringBuilder text =
                new StringBuilder(node.command(team, "export " + directory + " --set s --service " + name));
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                text.append(Files.readString(file));
            }
        }
        return text.toString();
    }

    private String render(String team, String template) throws Exception {
        Path source = Files.writeString(folder.resolve("template"), template);
        Path target = folder.resolve("rendered");
        Files.deleteIfExists(target);
        String printed = node.command(team, "template --once " + source + ':' + target);
        return Files.exists(target) ? Files.readString(target) : printed;
    }

    private static void assertAll(Map<String, Callable<String>> ways, List<String> expected) throws Exception {
        for (Map.Entry<String, Callable<String>> way : ways.entrySet()) {
            String response = way.getValue().call();
            assertThat(addresses(response)).as("%s: %s", way.getKey(), response).hasSameElementsAs(expected);
        }
    }

    private static List<String> addresses(String text) {
        return ADDRESS.matcher(text)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
    }

    private static List<String> keys(InstanceWatch watch) {
        return watch.current().all().stream()
                .map(instance -> instance.key().toString())
                .toList();
    }

    private static String call(AgentProcess agent, String team, String namespace, String request, String body)
            throws Exception {
        return agent.call(
                request,
                "Host: localhost\r\nX-Consul-Token: " + AuthFixtures.token(team) + "\r\nX-Consul-Namespace: "
                        + namespace,
                body);
    }

    /** Returns the address of a name. JNDI reports REFUSED as an unsupported operation. */
    @SuppressWarnings("BanJNDI") // queries only the test's own node, and only for text
    private String resolve(String name) throws NamingException {
        Properties settings = new Properties();
        settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        settings.put(Context.PROVIDER_URL, "dns://127.0.0.1:" + dnsPort);
        InitialDirContext dns = new InitialDirContext(settings);
        try {
            return dns.getAttributes(name, new String[] {"A"}).get("A").get().toString();
        } finally {
            dns.close();
        }
    }

    /** Lets a token register in its own namespace, and discover in that and the others. */
    private void grant(String token, String own, String... others) throws Exception {
        StringBuilder rules = new StringBuilder(
                "{'verbs': ['VERB_REGISTER', 'VERB_DISCOVER'], 'namespace': '" + own + "', 'service': '*'}");
        for (String other : others) {
            rules.append(", {'verbs': ['VERB_DISCOVER'], 'namespace': '" + other + "', 'service': '*'}");
        }
        assertThat(node.grpc(
                        RecordedNode.OPERATOR,
                        "SetGrant {'who': 'token:" + token + "', 'token_hash': '" + AuthFixtures.hash(token)
                                + "', 'rules': [" + rules + "]}"))
                .startsWith("OK");
    }

    private RegistryClient.Builder builder(String team) {
        return RegistryClient.builder()
                .addresses(node.places.get("grpc"))
                .namespace(team)
                .token(() -> AuthFixtures.token(team));
    }

    private static ConditionFactory eventually() {
        return await().atMost(PATIENCE);
    }
}
