package io.serviceregistry.cli.agent;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.serviceregistry.cli.agent.consul.upstream.AgentIdentity;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.agent.consul.upstream.UpstreamNodeFinder;
import io.serviceregistry.cli.agent.consul.upstream.UpstreamRequest;
import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.certs.NodeSubjectAltNames;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.internal.tls.ClientCertificateAndKey;
import io.serviceregistry.internal.tls.PemCertificateReader;
import io.serviceregistry.node.boot.Node;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import io.serviceregistry.testkit.TcpProxy;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests an agent process in place of a Consul agent, against three real nodes of which n1 and n2 serve the Consul API. */
@Timeout(240)
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsulAgentClusterTest {
    private static final int FAULTS = Order.DEFAULT + 1;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Node[] NODES = new Node[3];

    @TempDir
    private static Path folder;

    /** Four ports for each node, and the dedicated Consul port of n1. */
    private static List<Integer> ports;

    private static CertsFolder certs;
    private static AgentProcess agent;

    @BeforeAll
    static void start() throws Exception {
        ports = FreePorts.find(13);
        Files.createDirectories(folder.resolve("agent/consul.d"));
        write("exit-code", "0");
        write(
                "consul.d/consul.hcl",
                "node_name = 'host-1'\nnode_meta { rack = 'r1' }\nadvertise_addr = '192.0.2.7'\nenable_local_script_checks = true");
        write(
                "consul.d/db.hcl",
                "service { name = 'db', port = 5432, check { args = ['sh', '-c', 'echo ran; exit $(cat exit-code)'], interval = '1s' } }");
        write(
                "consul.d/disk.json",
                "{'check': {'name': 'disk', 'args': ['true'], 'interval': '1m'}, 'service': {'name': 'plain'}}");
        write("consul.d/team.hcl", "service { name = 'db', namespace = 'data', port = 6379 }");
        certs = new CertsFolder(folder.resolve("agent/certs"));
        certs.init(List.of(new NodeSubjectAltNames("pki", "pay", List.of("pay_api"))), Instant.now());
        write(
                "consul.d/tls.hcl",
                "enable_agent_tls_for_checks = true, ca_file = 'certs/ca.pem'\n"
                        + "tls { defaults { cert_file = 'certs/pay/node.pem', key_file = 'certs/pay/node.key' } }");
        startAgent();
        List<FutureTask<Node>> starts = Stream.of(0, 1, 2)
                .map(index -> inBackground(() -> startNode(index)))
                .toList();
        for (FutureTask<Node> start : starts) {
            start.get();
        }
        awaitChecks("plain", "disk=passing serfHealth=passing");
    }

    @AfterAll
    static void stop() {
        agent.process.destroyForcibly().onExit().join();
        Stream.of(NODES).parallel().forEach(Node::stop);
    }

    @Test
    void theFilesDescribeTheNodeAndAScriptDecidesTheStatus() throws Exception {
        awaitChecks("db", "disk=passing serfHealth=passing service:db=passing");
        eventually()
                .untilAsserted(() -> assertThat(call("GET /v1/catalog/service/db", ""))
                        .contains("'Node':'host-1'", "'Address':'192.0.2.7'", "'rack':'r1'", "'ServicePort':5432"));
        assertThat(call("GET /v1/agent/checks", "")).contains("'Type':'script'", "'Output':'ran'");
        assertThat(call("GET /v1/agent/checks?filter=Type==script&filter=Output+matches+%22^ra%22", ""))
                .contains("'service:db'");
        assertThat(call("GET /v1/agent/checks?filter=Type==ttl", ""))
                .startsWith("200")
                .doesNotContain("'service:db'");
        assertThat(call("GET /v1/agent/checks?filter=Port==1", ""))
                .startsWith("400")
                .contains("a selector");
        eventually()
                .untilAsserted(
                        () -> assertThat(direct("GET", "health/checks/db", "")).contains("\"ran\""));

        write("exit-code", "1");
        awaitChecks("db", "disk=passing serfHealth=passing service:db=warning");
        write("exit-code", "2");
        awaitChecks("db", "disk=passing serfHealth=passing service:db=critical");
    }

    @Test
    @LongForm
    void aServiceThatItsCriticalCheckRemovesHasCrashed() {
        register("{'Name': 'dying', 'Check': {'TTL': '1h', 'DeregisterCriticalServiceAfter': '1m'}}");
        put("/v1/agent/check/update/service:dying", "{'Status': 'critical', 'Output': '../run: a&b'}");

        eventually().atMost(Duration.ofMinutes(3)).untilAsserted(() -> {
            URI history = URI.create("http://127.0.0.1:" + ports.get(1) + "/v1/history?service=dying");
            try (InputStream response = history.toURL().openStream()) {
                assertThat(JSON.readTree(response).at("/entries/0/detail").asText())
                        .isEqualTo("crashed: check service:dying was CRITICAL: ../run: a&b");
            }
        });
    }

    @Test
    void reportsItsBuildInTheFormThatNomadParses() throws Exception {
        assertThat(call("GET /v1/agent/self", "")).containsPattern("'build':'[0-9.]+:");
    }

    @Test
    void servesContainersOnTheAddressesAndNamesThatTheOperatorAllows() throws Exception {
        for (String host : List.of("127.0.0.2:8500", "consul:8500", "host.docker.internal", "agent.example:80")) {
            assertThat(agent.callAt("127.0.0.2", "GET /v1/agent/self", "Host: " + host, ""))
                    .startsWith("200")
                    .contains("host-1");
        }
        assertThat(agent.callAt("127.0.0.2", "GET /v1/agent/self", "Host: consul.example", ""))
                .startsWith("403")
                .contains("--allow-host");
    }

    @Test
    void servesSimpleClients() throws Exception {
        // As a script that pipes echo into nc.
        assertThat(agent.exchange("GET /v1/status/leader HTTP/1.0\n\n", false)).startsWith("200");
        // As HAProxy's health check: HTTP/1.0 without Host.
        assertThat(agent.exchange("GET /v1/agent/health/service/id/plain?format=text HTTP/1.0\r\n\r\n", false))
                .startsWith("200")
                .contains("Connection: close", "Content-Type: text/plain")
                .endsWith("passing");
        // As nc: the caller closes its side after the request.
        assertThat(agent.exchange("GET /v1/catalog/services HTTP/1.1\r\nHost: consul\r\n\r\n", true))
                .startsWith("200")
                .contains("plain");
        assertThat(call("GET http://localhost:8500/v1/catalog/services", "")).startsWith("200");
    }

    @Test
    void aReloadAppliesAllFilesOrNone() throws Exception {
        write("consul.d/new.json", "{'Service': {'Name': 'new', 'Check': {'AliasService': 'plain'}}}");
        write("consul.d/typo.hcl", "service { name = 'typo'\n prot = 1 }");
        assertThat(call("PUT /v1/agent/reload", "")).startsWith("500").contains("typo.hcl:2: the key prot");
        awaitChecks("new", "");

        write("consul.d/typo.hcl", "verify_outgoing = true");
        assertThat(call("PUT /v1/agent/reload", "")).startsWith("500").contains("--allow-ignored verify_outgoing");
        Files.delete(folder.resolve("agent/consul.d/typo.hcl"));
        TestProcesses.signal("HUP", agent.process);
        awaitChecks("new", "disk=passing serfHealth=passing service:new=passing");

        Files.delete(folder.resolve("agent/consul.d/new.json"));
        assertThat(call("PUT /v1/agent/reload", "")).startsWith("200");
        awaitChecks("new", "");
    }

    @Test
    void aReloadDoesNotLetCallersRunScripts() throws Exception {
        String service = "{'Name': 'script', 'Check': {'Args': ['true'], 'Interval': '1s'}}";
        write("consul.d/scripts.hcl", "enable_script_checks = true");
        try {
            assertThat(call("PUT /v1/agent/reload", "")).startsWith("200");

            for (String namespace : List.of("default", "first-used-after-the-reload")) {
                assertThat(call("PUT /v1/agent/service/register?ns=" + namespace, service))
                        .contains("Scripts are disabled");
            }
        } finally {
            Files.delete(folder.resolve("agent/consul.d/scripts.hcl"));
            call("PUT /v1/agent/reload", "");
        }
    }

    @Test
    void theAgentRunsTheChecksThatAnApplicationRegisters() throws Exception {
        register(
                "{'Name': 'app', 'Checks': [{'CheckID': 'http', 'HTTP': 'http://localhost:%d/livez', 'Interval': '1s'},"
                                .formatted(ports.get(9))
                        + "{'CheckID': 'grpc', 'GRPC': 'localhost:%d', 'Interval': '1s'},".formatted(ports.get(8))
                        + "{'CheckID': 'tcp', 'TCP': ':%d', 'Interval': '1s'}, {'CheckID': 'ttl', 'TTL': '1h'}]}"
                                .formatted(ports.get(8)));
        awaitChecks("app", "disk=passing grpc=passing http=passing serfHealth=passing tcp=passing ttl=critical");

        put("/v1/agent/check/warn/ttl", "");
        put("/v1/agent/check/deregister/tcp", "");
        awaitChecks("app", "disk=passing grpc=passing http=passing serfHealth=passing ttl=warning");

        put("/v1/agent/service/deregister/app", "");
        awaitChecks("app", "");
        assertThat(call("PUT /v1/agent/check/pass/ttl", "")).startsWith("404");
    }

    @Test
    void aRepeatedRegistrationNeitherHidesAHangNorChangesAnIndex() throws Exception {
        // The socket accepts connections and never responds.
        try (ServerSocket hung = new ServerSocket(0, 200, InetAddress.getLoopbackAddress())) {
            String service = "{'Name': 'hung', 'Checks': [{'TTL': '1h', 'Status': 'passing'}, {'Status': 'passing',"
                    + " 'HTTP': 'http://127.0.0.1:%d/', 'Interval': '1s', 'Timeout': '2s'}]}"
                            .formatted(hung.getLocalPort());
            eventually().untilAsserted(() -> {
                register(service);
                assertThat(checks("hung")).contains("service:hung:2=critical");
            });
            // A report that the agent repeats after an election also changes the index.
            eventually().untilAsserted(() -> {
                String before = direct("GET", "health/checks/hung", "");
                register(service);
                assertThat(direct("GET", "health/checks/hung", ""))
                        .contains("ModifyIndex")
                        .isEqualTo(before);
            });
            put("/v1/agent/service/deregister/hung", "");
        }
    }

    @Test
    void checksUseTheCaAndTheClientCertificateOfTheFiles() throws Exception {
        var own = ClientCertificateAndKey.read(certs.certificateOf("pay"), certs.keyOf("pay"));
        var tls = (JdkSslContext) SslContextBuilder.forServer(own.key(), own.chain())
                .sslProvider(SslProvider.JDK)
                .trustManager(PemCertificateReader.read(certs.roots()))
                .build();
        HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls.context()) {
            @Override
            public void configure(HttpsParameters connection) {
                SSLParameters parameters = getSSLContext().getDefaultSSLParameters();
                parameters.setNeedClientAuth(true);
                connection.setSSLParameters(parameters);
            }
        });
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(204, -1);
            }
        });
        server.start();
        try {
            String check = "'HTTP': 'https://127.0.0.1:%d/', 'Interval': '1s', 'Timeout': '1m'"
                    .formatted(server.getAddress().getPort());
            register(("{'Name': 'pay', 'Checks': [{'ID': 'named', 'TLSServerName': 'pay_api', %1$s},"
                            + "{'ID': 'other', 'TLSServerName': 'other_api', 'Status': 'passing', %1$s},"
                            + "{'ID': 'unverified', 'TLSSkipVerify': true, %1$s}]}")
                    .formatted(check));

            awaitChecks("pay", "disk=passing named=passing other=critical serfHealth=passing unverified=passing");
            assertThat(call("GET /v1/agent/checks", "")).contains("the certificate is for another host");
            put("/v1/agent/service/deregister/pay", "");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void checksMayNotPresentTheCertificateWithWhichTheAgentAuthenticates() throws Exception {
        AgentProcess other = new AgentProcess(
                folder.resolve("other"),
                List.of(
                        "--address=127.0.0.1:" + ports.get(8),
                        "--ca=" + certs.roots(),
                        "--cert=" + certs.certificateOf("pay"),
                        "--key=" + certs.keyOf("pay"),
                        "--consul-config="
                                + Files.writeString(
                                        folder.resolve("other.hcl"),
                                        "enable_agent_tls_for_checks = true, cert_file = \"%s\", key_file = \"%s\""
                                                .formatted(certs.certificateOf("pay"), certs.keyOf("pay"))),
                        "--consul-node=other",
                        "--consul-port=0",
                        "--consul-data-dir=data"));
        try {
            other.awaitLog("is also the agent's certificate for the registry");
            assertThat(other.process.waitFor()).isEqualTo(2);
        } finally {
            other.process.destroyForcibly();
        }
    }

    @Test
    void logsARegistrationThatItOrTheRegistryRejects() throws Exception {
        assertThat(call("PUT /v1/agent/service/register", "{'Name': 'a\\nb'}")).startsWith("400");
        agent.awaitLog("Rejected the Consul registration of \"a\\nb\": Name: ");

        eventually()
                .untilAsserted(
                        () -> assertThat(call("PUT /v1/agent/service/register", "{'Name': 'm', 'Meta': {'a b': 'c'}}"))
                                .startsWith("400"));
        agent.awaitLog("Rejected the Consul registration of \"m\": Invalid Meta");
    }

    @Test
    void servesTheIndexPageAndTreatsUnknownIdsAsTheNodesDo() throws Exception {
        assertThat(call("GET /", "")).startsWith("200").endsWith("Consul Agent");
        assertThat(call("PUT /v1/agent/check/register", "{'Name': 'x', 'TTL': '1h', 'ServiceID': 'none'}"))
                .startsWith("400");
        assertThat(call("PUT /v1/agent/check/deregister/none", "")).startsWith("404");
        assertThat(call("PUT /v1/agent/service/deregister/none", "")).startsWith("404");
    }

    @Test
    void rejectsOtherPartitionsAndInvalidNamespaces() throws Exception {
        for (String line :
                List.of("PUT /v1/agent/service/register", "GET /v1/agent/services", "GET /v1/health/service/a")) {
            assertThat(agent.call(line, "Host: localhost\r\nX-Consul-Partition: shop", "{'Name': 'a'}"))
                    .startsWith("400")
                    .contains("X-Consul-Partition");
            assertThat(call(line + "?ns=../a", "{'Name': 'a'}"))
                    .startsWith("400")
                    .contains("Invalid namespace");
        }
    }

    @Test
    void theNodeJoinsANamespaceWithItsFirstServiceAndLeavesWithItsLast() throws Exception {
        register("{'Name': 'twin', 'Check': {'TTL': '1h'}}");
        register("{'Name': 'twin', 'Namespace': 'shop', 'Check': {'TTL': '1h'}}");
        put("/v1/agent/check/pass/service:twin?ns=shop", "");

        awaitChecks("twin?ns=shop", "disk=passing serfHealth=passing service:twin=passing");
        awaitChecks("twin", "disk=passing serfHealth=passing service:twin=critical");
        awaitChecks("db?ns=data", "disk=passing serfHealth=passing");

        put("/v1/agent/maintenance?enable=true", "");
        awaitChecks("db?ns=data", "_node_maintenance=critical disk=passing serfHealth=passing");
        put("/v1/agent/maintenance?enable=false", "");
        awaitChecks("db?ns=data", "disk=passing serfHealth=passing");

        put("/v1/agent/service/deregister/twin?ns=shop", "");
        eventually()
                .untilAsserted(() -> assertThat(folder.resolve("agent/data/consul-namespace-shop"))
                        .doesNotExist());
        eventually()
                .untilAsserted(() ->
                        assertThat(direct("GET", "catalog/nodes?ns=shop", "")).doesNotContain("host-1"));
        awaitChecks("twin", "disk=passing serfHealth=passing service:twin=critical");
    }

    @Test
    void rejectsScriptsWebPagesLargeBodiesAndOtherApis() throws Exception {
        assertThat(call("PUT /v1/agent/check/register", "{'Name': 'x', 'Args': ['true'], 'Interval': '1s'}"))
                .startsWith("400")
                .contains("Scripts are disabled");
        assertThat(agent.call("GET /v1/agent/self", "Host: localhost\r\nOrigin: http://example.com", ""))
                .startsWith("403");
        assertThat(agent.call("GET /v1/agent/self", "Host: example.com", "")).startsWith("403");
        assertThat(call("GET /v1/agent/service/deregister/db", "")).startsWith("405");
        assertThat(call("PUT /v1/kv/a", "x".repeat((1 << 20) + 1))).startsWith("413");
        assertThat(call("GET /v1/status", "")).startsWith("404");
    }

    @Test
    void anAgentStaysOnALoadBalancerWithTheNodesConsulPortWhileItResponds() throws Exception {
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        var upstream =
                new ConsulUpstream(loops.next(), new SystemCliClock(), new AgentIdentity(null, null, ""), "balanced");
        var request = UpstreamRequest.of(
                HttpMethod.GET, "catalog/services", "", ConsulCredential.AGENT, Duration.ofSeconds(5));
        try (TcpProxy grpc = balancer(ports.get(4), 4);
                TcpProxy http = balancer(ports.get(5), 0);
                TcpProxy shifted = balancer(ports.get(5), 4);
                RegistryClient client =
                        RegistryClient.builder().addresses(grpc.hostAndPort()).build()) {
            var finder = new UpstreamNodeFinder(client, List.of(grpc.hostAndPort()), List.of(), upstream);
            Callable<Boolean> usesBalancer = () -> {
                long before = http.receivedBytes();
                assertThat(upstream.call(request).join().status()).isEqualTo(200);
                return http.receivedBytes() > before;
            };
            eventually().until(finder::refresh);
            assertThat(usesBalancer.call()).isTrue();

            http.cut();
            var unused = upstream.call(UpstreamRequest.of(
                            HttpMethod.PUT, "agent/heartbeat", "", ConsulCredential.AGENT, Duration.ofMillis(100)))
                    .join();
            assertThat(finder.needsRefresh()).isTrue();
            assertThat(finder.refresh()).isFalse();
            assertThat(upstream.call(request).join().status()).isEqualTo(200);

            http.heal();
            eventually().until(finder::refresh);
            assertThat(usesBalancer.call()).isTrue();
            assertThat(shifted.acceptedConnections()).isZero();
        } finally {
            var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    @Test
    @LongForm
    @Order(FAULTS)
    void aBlockingQueryOutlivesEitherNode() throws Exception {
        for (int index = 0; index < 2; index++) {
            String service = "failover-" + index;
            int readyPort = ports.get(4 * index + 1);
            register("{'Name': '" + service + "'}");
            String seen = eventually()
                    .until(
                            () -> call("GET /v1/health/service/" + service, ""),
                            response -> response.contains("'" + service + "'"))
                    .replaceFirst("(?is).*x-consul-index: (\\d+).*", "$1");
            FutureTask<String> query =
                    inBackground(() -> call("GET /v1/health/service/" + service + "?index=" + seen, ""));
            var unused = call("GET /v1/status/leader", ""); // gives the query time to reach the node

            NODES[index].stop();
            register("{'Name': '" + service + "', 'ID': 'second-" + index + "'}");

            assertThat(query.get()).startsWith("200");
            eventually()
                    .untilAsserted(() -> assertThat(call("GET /v1/catalog/service/" + service, ""))
                            .contains("second-"));
            startNode(index);
            eventually()
                    .untilAsserted(() -> assertThat(URI.create("http://127.0.0.1:" + readyPort + "/readyz")
                                    .toURL()
                                    .openStream())
                            .isNotEmpty());
        }
    }

    /** Such a write could replace the tags of a second failover, which the agent has not read yet. It would also remove the metadata, which makes it visible here. */
    @Test
    void doesNotWriteAdoptedTagsBack() throws Exception {
        register("{'Name': 'adopter', 'Tags': ['writer'], 'EnableTagOverride': true}");
        register("{'Name': 'trigger'}");
        String onHost = "{'Node': 'host-1', 'SkipNodeUpdate': true, 'Service': ";
        direct(
                "PUT",
                "catalog/register",
                onHost
                        + "{'Service': 'adopter', 'Tags': ['reader'], 'EnableTagOverride': true, 'Meta': {'by': 'tool'}}}");
        String overridden = direct("GET", "catalog/service/adopter", "");
        direct("PUT", "catalog/register", onHost + "{'Service': 'unknown'}}");

        // A deregistration starts a comparison, which removes the unknown service. The next write follows that sync.
        put("/v1/agent/service/deregister/trigger", "");
        awaitChecks("unknown", "");
        register("{'Name': 'trigger'}");

        assertThat(direct("GET", "catalog/service/adopter", ""))
                .contains("reader")
                .isEqualTo(overridden);
    }

    @Test
    @Order(FAULTS + 1)
    void servicesAreCriticalWhileTheAgentIsDeadAndReturnWithIt() throws Exception {
        register("{'Name': 'kept', 'Check': {'TTL': '1h', 'Status': 'passing'}}");
        register("{'Name': 'paused'}");
        register("{'Name': 'kept', 'Namespace': 'pay'}");
        register("{'Name': 'role', 'Tags': ['writer'], 'EnableTagOverride': true}");
        put("/v1/agent/service/maintenance/paused?enable=true", "");
        try (RegistryClient client =
                RegistryClient.builder().addresses("127.0.0.1:" + ports.get(8)).build()) {
            InstanceKey foreign = new InstanceKey("default", "native", "host-1/native");
            client.register(InstanceSpec.of("native", foreign.instanceId(), "http://host-1:1")
                    .withLease(LeasePolicy.withoutTtl()));

            agent.process.destroyForcibly().onExit().join();
            eventually()
                    .untilAsserted(
                            () -> assertThat(client.getInstance(new InstanceKey("default", "plain", "host-1/plain"))
                                            .instance()
                                            .healthy())
                                    .isFalse());
            awaitChecks("kept", "disk=passing serfHealth=critical service:kept=passing");

            eventually().untilAsserted(() -> {
                direct("PUT", "catalog/deregister", "{'Node': 'host-1', 'ServiceID': 'kept'}");
                direct("PUT", "catalog/deregister", "{'Node': 'host-1', 'ServiceID': 'paused'}");
                direct(
                        "PUT",
                        "catalog/register",
                        "{'Node': 'host-1', 'SkipNodeUpdate': true, 'Service': {'Service': 'stray'}}");
                direct(
                        "PUT",
                        "catalog/register",
                        "{'Node': 'host-1', 'SkipNodeUpdate': true, 'Service': {'Service': 'role', 'Tags': ['reader']}}");
            });
            awaitChecks("kept?ns=pay", "disk=passing serfHealth=critical");
            startAgent();
            awaitChecks("kept?ns=pay", "disk=passing serfHealth=passing");

            awaitChecks("kept", "disk=passing serfHealth=passing service:kept=passing");
            awaitChecks("paused", "_service_maintenance:paused=critical disk=passing serfHealth=passing");
            awaitChecks("stray", "");
            // The agent has written the service once it has the flag again.
            eventually()
                    .untilAsserted(() -> assertThat(direct("GET", "catalog/service/role", ""))
                            .contains("\"ServiceEnableTagOverride\":true", "\"ServiceTags\":[\"reader\"]"));
            assertThat(client.getInstance(foreign).instance().healthy()).isTrue();
        }
    }

    @Test
    @Order(FAULTS + 2)
    @LongForm
    void maintenanceSurvivesARestartButDoesNotPassToANewAgent() throws Exception {
        put("/v1/agent/service/maintenance/plain?enable=true", "");
        put("/v1/agent/maintenance?enable=true", "");
        agent.process.destroyForcibly().onExit().join();
        startAgent();
        register("{'Name': 'restarted'}"); // follows the first comparison with the catalog, or runs it
        assertThat(checks("plain")).contains("_node_maintenance=critical", "_service_maintenance:plain=critical");

        agent.process.destroyForcibly().onExit().join();
        Files.delete(folder.resolve("agent/data/consul-node-host-1.json"));
        startAgent();

        awaitChecks("plain", "disk=passing serfHealth=passing");
        agent.awaitLog("because this agent did not enable it");
    }

    @Test
    @Order(FAULTS + 3)
    void leaveRemovesTheNodeAndStopsTheAgent() throws Exception {
        put("/v1/agent/leave", "");

        assertThat(agent.process.waitFor()).isZero();
        awaitChecks("db?ns=data", "");
        awaitChecks("plain", "");
    }

    private static <T> FutureTask<T> inBackground(Callable<T> task) {
        FutureTask<T> result = new FutureTask<>(task);
        new Thread(result).start();
        return result;
    }

    private static Node startNode(int index) throws Exception {
        String members = Stream.of(0, 1, 2)
                .map(each ->
                        "{id: n%d, grpc: '127.0.0.1:%d', http: '127.0.0.1:%d', peer: '127.0.0.1:%d', raft: '127.0.0.1:%d'}"
                                .formatted(
                                        each + 1,
                                        ports.get(4 * each),
                                        ports.get(4 * each + 1),
                                        ports.get(4 * each + 2),
                                        ports.get(4 * each + 3)))
                .collect(Collectors.joining(", "));
        String yaml = """
            cluster: {id: test, members: [%s]}
            node: {id: n%d, data-dir: "%s"}
            consul: {enabled: %s, port: %d}
            """.formatted(
                        members, index + 1, folder.resolve("data-" + index), index < 2, index == 0 ? ports.get(12) : 0);
        NODES[index] = Node.start(NodeConfigs.disposable(yaml), new RecordingFaultHandler());
        return NODES[index];
    }

    /** Forwards a port of a node from another host, where it is higher by {@code shift}. */
    private static TcpProxy balancer(int port, int shift) {
        return new TcpProxy(new InetSocketAddress("127.0.0.5", port + shift), new InetSocketAddress("127.0.0.1", port));
    }

    /** Starts an agent that knows only the gRPC address of n3. */
    private static void startAgent() throws IOException {
        agent = new AgentProcess(
                folder.resolve("agent"),
                List.of(
                        "--address=127.0.0.1:" + ports.get(8),
                        "--consul-config=consul.d",
                        "--consul-port=0",
                        "--consul-bind=127.0.0.2",
                        "--allow-host=Agent.example",
                        "--consul-data-dir=data",
                        "--consul-ttl=3s"));
    }

    private static void write(String file, String text) throws IOException {
        Files.move(
                Files.writeString(folder.resolve("staged"), text.replace('\'', '"')),
                folder.resolve("agent").resolve(file),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private static void register(String service) {
        put("/v1/agent/service/register", service);
    }

    /** Sends a write until it succeeds: an election may fail it, and all of these are idempotent. */
    private static void put(String path, String body) {
        eventually().untilAsserted(() -> assertThat(call("PUT " + path, body)).startsWith("200"));
    }

    private static String call(String request, String body) throws IOException {
        return agent.call(request, "Host: localhost", body);
    }

    private static void awaitChecks(String service, String expected) {
        eventually().untilAsserted(() -> assertThat(checks(service)).isEqualTo(expected));
    }

    /** Returns the checks of a service as n1 reports them, sorted by id. */
    private static String checks(String service) throws Exception {
        return JSON.readTree(direct("GET", "health/service/" + service, ""))
                .path(0)
                .path("Checks")
                .valueStream()
                .map(check -> check.path("CheckID").asText()
                        + '='
                        + check.path("Status").asText())
                .sorted()
                .collect(Collectors.joining(" "));
    }

    private static String direct(String method, String path, String body) throws Exception {
        var connection = (HttpURLConnection) URI.create("http://127.0.0.1:" + ports.get(12) + "/v1/" + path)
                .toURL()
                .openConnection();
        connection.setRequestMethod(method);
        if (!body.isEmpty()) {
            connection.setDoOutput(true);
            connection.getOutputStream().write(body.replace('\'', '"').getBytes(UTF_8));
        }
        try (InputStream response = connection.getInputStream()) {
            return new String(response.readAllBytes(), UTF_8);
        }
    }
}
