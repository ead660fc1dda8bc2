package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.checks.AddressRule;
import io.serviceregistry.node.config.Port;
import io.serviceregistry.node.config.TlsMode;
import io.serviceregistry.node.metrics.Samples;
import io.serviceregistry.node.testkit.Authority;
import io.serviceregistry.node.testkit.NodeFiles;
import io.serviceregistry.proto.v1.CheckStatus;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.Probe;
import io.serviceregistry.proto.v1.ProbeKind;
import io.serviceregistry.proto.v1.RegisterRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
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
class ChecksClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int FLEET = 12;

    /** Ids of the nodes whose probes cannot reach any target. */
    private static final Set<String> CUT_OFF = ConcurrentHashMap.newKeySet();
    /** Id of the node that last probed each target port. */
    private static final Map<Integer, String> PROBED_BY = new ConcurrentHashMap<>();

    @TempDir
    private static Path directory;

    private static NodesInOneJvm nodes;
    private static NodesHttp http;
    private static HttpServer fleet;
    private static String asked = "n1";

    @BeforeAll
    static void startClusterAndFleet() throws Exception {
        Authority authority = new Authority();
        for (String id : List.of("n1", "n2", "n3")) {
            NodeFiles.issued(directory, authority, NodesInOneJvm.CLUSTER_ID, id);
        }
        UnaryOperator<String> settings = id -> NodesInOneJvm.QUICK_STOP + "checks:\n  allow: loopback\n"
                + new NodeFiles(directory, NodesInOneJvm.CLUSTER_ID, id).section(TlsMode.PREFER);
        Function<String, NodeParts> parts = id -> new NodeParts() {
            @Override
            public AddressRule reach(AddressRule configured) {
                return address -> {
                    PROBED_BY.put(address.getPort(), id);
                    return CUT_OFF.contains(id) ? Optional.of("no route") : configured.findRefusal(address);
                };
            }
        };
        nodes = new NodesInOneJvm(3, directory, settings, parts, NodesInOneJvm.CLUSTER_ID, Optional.empty());
        http = new NodesHttp(nodes);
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
    void anOwnerThatIsCutOffFromAllItsTargetsChangesNoStatusAndKeepsNobodyOut() {
        List<Long> before = revisionsOfTheFleet();
        CUT_OFF.add("n2");
        try {
            registerFleet("newcomers");
            eventually(() -> assertThat(metrics("n2").sum("registry_check_opinions_total", "outcome", "overruled"))
                    .isGreaterThan(2 * FLEET));
        } finally {
            CUT_OFF.clear();
        }
        assertThat(revisionsOfTheFleet()).isEqualTo(before);
    }

    @Test
    @Order(2)
    void aClusterOfOneTakesItsOwnWordAndKeepsAwayFromItsOwnPorts() throws Exception {
        try (NodesInOneJvm alone = new NodesInOneJvm(
                1, directory.resolve("alone"), NodesInOneJvm.QUICK_STOP + "checks:\n  allow: loopback\n")) {
            RegisterRequest.Builder request = probed("self", "s", alone.port("n1", Port.HTTP), PATIENCE).toBuilder();
            request.getInstanceBuilder().getChecksBuilder(0).setStatus(CheckStatus.CHECK_STATUS_PASSING);
            eventually(() -> alone.registration("n1").register(request.build()));
            eventually(
                    () -> assertThat(alone.discovery("n1").discover(all("self")).toString())
                            .contains("EFFECTIVE_STATUS_DOWN", "needs nodes in checks.allow"));
        }
    }

    @Test
    @Order(3)
    void aFrozenNginxGoesDownAndUpAgainAcrossTheEndOfItsOwner() throws Exception {
        ProxiesClusterTest.requireInstalled("nginx", "-v");
        List<Long> before = revisionsOfTheFleet();
        int port = FreePorts.find(1).get(0);
        Process nginx = startNginx(port);
        try {
            eventually(() -> nodes.registration(asked).register(probed("nginx", "n", port, Duration.ofMillis(700))));
            awaitNginx(EffectiveStatus.EFFECTIVE_STATUS_UP);
            PROBED_BY.remove(port); // a second node may have probed while nginx started
            eventually(() -> assertThat(PROBED_BY).containsKey(port));
            String owner = Objects.requireNonNull(PROBED_BY.get(port));
            asked = nodes.others(owner).get(0);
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
            assertThat(http.ok("GET", asked, "/v1/namespaces/default/services/nginx/instances/n", "")
                            .toString())
                    .contains(status.name());
        });
    }

    private static void registerFleet(String service) {
        for (int i = 0; i < FLEET; i++) {
            RegisterRequest request =
                    probed(service, "i" + i, fleet.getAddress().getPort(), PATIENCE);
            eventually(() -> nodes.registration(asked).register(request));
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
        return nodes.discovery(asked).discover(all(service)).getInstancesList();
    }

    private static DiscoverRequest all(String service) {
        return DiscoverRequest.newBuilder()
                .setService(service)
                .setFilter(InstanceFilter.INSTANCE_FILTER_ALL)
                .build();
    }

    private static Samples metrics(String node) throws Exception {
        return Samples.parse(http.send("GET", node, "/metrics", "").body());
    }

    /** Retries an assertion until it passes, to tolerate elections and the initial raise of the feature level. */
    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE)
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
