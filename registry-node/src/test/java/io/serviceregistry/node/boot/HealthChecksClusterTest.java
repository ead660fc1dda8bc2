package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.checks.AddressFilter;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.metrics.MetricSamples;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import io.serviceregistry.proto.v1.CheckStatus;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.Probe;
import io.serviceregistry.proto.v1.ProbeKind;
import io.serviceregistry.proto.v1.RegisterRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests health checks on three nodes that confirm each other's results over TLS. A set of healthy instances is checked throughout, and none
 * of them may change.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HealthChecksClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int FLEET = 12;

    /** Ids of the nodes whose probes cannot reach any target. */
    private static final Set<String> PARTITIONED = ConcurrentHashMap.newKeySet();
    /** Id of the node that last probed each target port. */
    private static final Map<Integer, String> PROBED_BY = new ConcurrentHashMap<>();

    @TempDir
    private static Path directory;

    private static TestCertificateAuthority authority;
    private static InProcessCluster nodes;
    private static ClusterHttpClient http;
    private static HttpServer fleet;
    private static String contactNode = "n1";

    @BeforeAll
    static void startClusterAndFleet() throws Exception {
        authority = new TestCertificateAuthority();
        for (String id : List.of("n1", "n2", "n3")) {
            NodeTlsFiles.issued(directory, authority, InProcessCluster.CLUSTER_ID, id);
        }
        UnaryOperator<String> settings = id -> InProcessCluster.QUICK_STOP + "checks:\n  allow: loopback\n"
                + new NodeTlsFiles(directory, InProcessCluster.CLUSTER_ID, id).section(NodeTlsMode.PREFER);
        Function<String, NodeTestHooks> parts = id -> new NodeTestHooks() {
            @Override
            public AddressFilter probeAddressRule(AddressFilter configured) {
                return address -> {
                    PROBED_BY.put(address.getPort(), id);
                    return PARTITIONED.contains(id) ? Optional.of("no route") : configured.findRejection(address);
                };
            }
        };
        nodes = new InProcessCluster(3, directory, settings, parts, InProcessCluster.CLUSTER_ID, Optional.empty());
        http = new ClusterHttpClient(nodes);
        fleet = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        fleet.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        fleet.start();
        registerFleet("fleet");
    }

    @AfterAll
    static void stop() throws Exception {
        nodes.close();
        fleet.stop(0);
        assertThat(nodes.faults()).isEmpty();
    }

    @Test
    @Order(1)
    void aPartitionedCheckerChangesNoStatusAndBlocksNoNewInstance() {
        List<Long> before = revisionsOfTheFleet();
        PARTITIONED.add("n2");
        try {
            registerFleet("newcomers");
            eventually(() -> assertThat(metrics("n2").sum("registry_check_opinions_total", "outcome", "overruled"))
                    .isGreaterThan(2 * FLEET));
        } finally {
            PARTITIONED.clear();
        }
        assertThat(revisionsOfTheFleet()).isEqualTo(before);
    }

    @Test
    @Order(2)
    void aSingleNodeNeedsNoConfirmationAndDoesNotProbeItsOwnPorts() throws Exception {
        try (InProcessCluster alone = new InProcessCluster(
                1, directory.resolve("alone"), InProcessCluster.QUICK_STOP + "checks:\n  allow: loopback\n")) {
            RegisterRequest.Builder request = probed("self", "s", alone.port("n1", PortType.HTTP), TIMEOUT).toBuilder();
            request.getInstanceBuilder().getChecksBuilder(0).setStatus(CheckStatus.CHECK_STATUS_PASSING);
            eventually(() -> alone.registration("n1").register(request.build()));
            eventually(
                    () -> assertThat(alone.discovery("n1").discover(all("self")).toString())
                            .contains("EFFECTIVE_STATUS_DOWN", "needs nodes in checks.allow"));
        }
    }

    @Test
    @Order(3)
    void aServiceThatHangsGoesDownWhileItRepeatsItsRegistration() throws Exception {
        // The socket accepts connections and never responds. Each registration comes long before the probe times out.
        try (ServerSocket hung = new ServerSocket(0, 200, InetAddress.getLoopbackAddress())) {
            RegisterRequest.Builder request =
                    probed("hung", "h", hung.getLocalPort(), Duration.ofSeconds(2)).toBuilder();
            request.getInstanceBuilder().getChecksBuilder(0).setStatus(CheckStatus.CHECK_STATUS_PASSING);
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(400))
                    .ignoreException(StatusRuntimeException.class)
                    .untilAsserted(() -> {
                        nodes.registration(contactNode).register(request.build());
                        assertThat(instances("hung"))
                                .extracting(Instance::getStatus)
                                .containsExactly(EffectiveStatus.EFFECTIVE_STATUS_DOWN);
                    });
            eventually(() -> nodes.registration(contactNode)
                    .deregister(DeregisterRequest.newBuilder()
                            .setKey(request.getInstance().getKey())
                            .build()));
        }
    }

    @Test
    @Order(3)
    void aTlsProbeSendsTheServerNameOfItsEndpointAndNeverTheCertificateOfTheNode() throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                authority
                        .issue(TestCertificateAuthority.request())
                        .toKeyManagerFactory()
                        .getKeyManagers(),
                new TrustManager[] {authority.root().toTrustManager()},
                null);
        try (var server = (SSLServerSocket)
                tls.getServerSocketFactory().createServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            server.setWantClientAuth(true);
            server.setSoTimeout((int) TIMEOUT.toMillis());
            RegisterRequest.Builder request = probed("tls", "t", server.getLocalPort(), TIMEOUT).toBuilder();
            request.getInstanceBuilder()
                    .getEndpointsBuilder(0)
                    .setUri("tcp+tls://127.0.0.1:" + server.getLocalPort() + "/?tls-server-name=db.test");
            request.getInstanceBuilder()
                    .getChecksBuilder(0)
                    .getProbeBuilder()
                    .setKind(ProbeKind.PROBE_KIND_TCP)
                    .setSkipVerify(true);
            eventually(() -> nodes.registration(contactNode).register(request.build()));

            try (var connection = (SSLSocket) server.accept()) {
                // In TLS 1.3, the probe could close the connection before the server has finished its handshake.
                connection.setEnabledProtocols(new String[] {"TLSv1.2"});
                connection.startHandshake();
                var session = (ExtendedSSLSession) connection.getSession();
                assertThat(session.getRequestedServerNames()).containsExactly(new SNIHostName("db.test"));
                assertThatThrownBy(session::getPeerCertificates).isInstanceOf(SSLPeerUnverifiedException.class);
            }
            eventually(() -> nodes.registration(contactNode)
                    .deregister(DeregisterRequest.newBuilder()
                            .setKey(request.getInstance().getKey())
                            .build()));
        }
    }

    @Test
    @Order(4)
    void aPausedNginxGoesDownAndUpAfterItsCheckerStops() throws Exception {
        ProxiesClusterTest.requireInstalled("nginx", "-v");
        List<Long> before = revisionsOfTheFleet();
        int port = FreePorts.find(1).get(0);
        Process nginx = startNginx(port);
        try {
            eventually(
                    () -> nodes.registration(contactNode).register(probed("nginx", "n", port, Duration.ofMillis(700))));
            awaitNginx(EffectiveStatus.EFFECTIVE_STATUS_UP);
            PROBED_BY.remove(port); // a second node may have probed while nginx started
            eventually(() -> assertThat(PROBED_BY).containsKey(port));
            String owner = Objects.requireNonNull(PROBED_BY.get(port));
            contactNode = nodes.others(owner).get(0);
            nodes.stop(owner);

            signal("STOP", nginx);
            awaitNginx(EffectiveStatus.EFFECTIVE_STATUS_DOWN);
            signal("CONT", nginx);
            awaitNginx(EffectiveStatus.EFFECTIVE_STATUS_UP);
        } finally {
            nginx.destroyForcibly().waitFor();
        }
        assertThat(revisionsOfTheFleet()).isEqualTo(before);
    }

    private static void awaitNginx(EffectiveStatus status) {
        eventually(() -> {
            assertThat(instances("nginx")).extracting(Instance::getStatus).containsExactly(status);
            assertThat(http.ok("GET", contactNode, "/v1/namespaces/default/services/nginx/instances/n", "")
                            .toString())
                    .contains(status.name());
        });
    }

    private static void registerFleet(String service) {
        for (int i = 0; i < FLEET; i++) {
            RegisterRequest request =
                    probed(service, "i" + i, fleet.getAddress().getPort(), TIMEOUT);
            eventually(() -> nodes.registration(contactNode).register(request));
        }
        eventually(() -> assertThat(instances(service))
                .extracting(Instance::getStatus)
                .containsOnly(EffectiveStatus.EFFECTIVE_STATUS_UP));
    }

    private static RegisterRequest probed(String service, String id, int port, Duration timeout) {
        InstanceSpec.Builder spec = InstanceSpec.newBuilder();
        spec.getKeyBuilder().setService(service).setInstanceId(id);
        spec.getLeaseBuilder().setTtlMillis(Duration.ofHours(1).toMillis());
        spec.addEndpointsBuilder().setUri("http://127.0.0.1:" + port);
        spec.addChecksBuilder()
                .setName("http")
                .setProbe(Probe.newBuilder()
                        .setKind(ProbeKind.PROBE_KIND_HTTP)
                        .setIntervalMillis(1_000)
                        .setTimeoutMillis(timeout.toMillis())
                        .setFailures(1));
        return RegisterRequest.newBuilder().setInstance(spec).build();
    }

    private static List<Long> revisionsOfTheFleet() {
        List<Long> revisions = new CopyOnWriteArrayList<>();
        eventually(() -> instances("fleet").forEach(instance -> revisions.add(instance.getModifiedRevision())));
        return revisions;
    }

    private static List<Instance> instances(String service) {
        return nodes.discovery(contactNode).discover(all(service)).getInstancesList();
    }

    private static DiscoverRequest all(String service) {
        return DiscoverRequest.newBuilder()
                .setService(service)
                .setFilter(InstanceFilter.INSTANCE_FILTER_ALL)
                .build();
    }

    private static MetricSamples metrics(String node) throws Exception {
        return MetricSamples.parse(http.send("GET", node, "/metrics", "").body());
    }

    /** Retries an assertion until it passes, to tolerate elections and the initial raise of the feature level. */
    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreException(StatusRuntimeException.class)
                .untilAsserted(assertion);
    }

    /** Starts nginx as a single process, so that one SIGSTOP pauses it. */
    private static Process startNginx(int port) throws IOException {
        Path config = Files.writeString(directory.resolve("nginx.conf"), """
                daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
                http {
                  access_log off;
                  client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
                  server { listen 127.0.0.1:%d; return 200; }
                }
                """.formatted(port));
        return new ProcessBuilder("nginx", "-e", "stderr", "-p", directory.toString(), "-c", config.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static void signal(String signal, Process process) throws Exception {
        assertThat(new ProcessBuilder("/bin/sh", "-c", "kill -s " + signal + ' ' + process.pid())
                        .start()
                        .waitFor())
                .isZero();
    }
}
