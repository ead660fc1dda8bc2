package io.serviceregistry.node.boot;

import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.hash;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static io.serviceregistry.node.testkit.AuthFixtures.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ManagedChannel;
import io.serviceregistry.node.auth.TokenFormat;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.BackupRequest;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests three nodes that enforce access control, through an upgrade and a restore. Node n3 starts at a feature level without grants. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AccessControlClusterTest {
    private static final String PAYMENTS = "{\"serviceName\": \"payments\", \"host\": \"10.0.0.7\", \"port\": 1}";

    private final TestCertificateAuthority authority;
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.serviceregistry");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private Path directory;
    private InProcessCluster nodes;
    private ClusterHttpClient root;

    AccessControlClusterTest() throws Exception {
        authority = new TestCertificateAuthority();
    }

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.TRACE);
        Files.writeString(directory.resolve("operators"), "root " + hash("root"));
        Map<String, String> settings = new TreeMap<>();
        for (String id : List.of("n1", "n2", "n3")) {
            settings.put(
                    id,
                    NodeTlsFiles.issued(directory, authority, InProcessCluster.CLUSTER_ID, id)
                                    .section(NodeTlsMode.ACCEPT)
                            + """
                    auth: {mode: closed, operators: %s/operators}
                    audit: {file: %s/audit-%s}
                    stop: {leadership: 500ms}
                    raft: {snapshot-entries: 100, preserved-log-entries: 100, log-segment-size: 2MB}
                    """.formatted(directory, directory, id));
        }
        nodes = InProcessCluster.stableLeader(directory, id -> settings.getOrDefault(id, ""));
        root = new ClusterHttpClient(nodes).withToken(token("root"));
    }

    @AfterAll
    void stop() throws Exception {
        logger.detachAppender(log);
        logger.setLevel(Level.INFO);
        nodes.close();
        assertThat(nodes.faults()).isEmpty();
    }

    @Test
    @Order(1)
    void admitsOnlyOperatorsAtFirst() throws Exception {
        eventually(() -> root.ok("POST", "n1", "/register", PAYMENTS));
        assertThat(root.withToken("").status("POST", "n1", "/register", PAYMENTS))
                .isEqualTo(401);

        eventually(() -> root.grant("n3", grant("pay", rule(AccessVerb.REGISTER, "payments"))));
        awaitConsistencyCheck();
    }

    @Test
    @Order(2)
    void grantsAndRevocationsApplyOnEveryNodeOnceAcknowledged() throws Exception {
        for (String node : nodes.ids()) {
            String other = nodes.others(node).get(0);
            ClusterHttpClient caller = root.withToken(token(node));
            root.grant(other, grant(node, AccessRule.EVERYTHING));
            caller.ok("POST", node, "/register", PAYMENTS);
            var watch = nodes.discovery(node)
                    .withDeadlineAfter(1, TimeUnit.MINUTES)
                    .withInterceptors(AuthFixtures.bearerInterceptor(token(node)))
                    .watch(WatchRequest.getDefaultInstance());
            assertThat(watch.next().hasSnapshot()).isTrue();

            root.ok("POST", other, "/v1/grants:revoke", "{\"who\": \"token:" + node + "\"}");

            assertThat(List.of(
                            caller.status("POST", node, "/register", PAYMENTS),
                            caller.status("POST", node, "/heartbeat", PAYMENTS),
                            caller.status("GET", node, "/v1/namespaces", "")))
                    .containsOnly(401);
            assertThatThrownBy(() -> watch.forEachRemaining(each -> {})).hasMessageContaining("have changed");
        }
    }

    @Test
    @Order(3)
    void aCertificateIdentifiesItsClientByASingleSpiffeUri() throws Exception {
        root.grant("n1", new SetGrant("spiffe://test/shop/*", List.of(), null, null, ""));

        assertThat(statusFor("spiffe://test/shop/cart")).containsExactly("OK", "200", "200");
        assertThat(statusFor("spiffe://test/shopping")).containsExactly("PERMISSION_DENIED", "403", "403");
        assertThat(statusFor("spiffe://test/node/n2")).containsExactly("PERMISSION_DENIED", "403", "403");
        assertThat(List.of(
                        statusFor(),
                        statusFor("operator:root"),
                        statusFor("spiffe://test/shop/a", "spiffe://test/shop/b")))
                .containsOnly(List.of("UNAUTHENTICATED", "401", "401"));
    }

    @Test
    @Order(4)
    void aSnapshotCarriesGrantsAndHistoryAndTheReceivingNodeAudits() throws Exception {
        nodes.stop("n3");
        eventually(
                () -> assertThat(root.ok("GET", "n1", "/v1/cluster-events", "").findValuesAsText("kind"))
                        .contains("CLUSTER_EVENT_KIND_NODE_STOPPED"));
        eventually(() -> root.grant("n1", grant("late", rule(AccessVerb.REGISTER, "payments"))));
        root.withToken(token("late")).ok("POST", "n1", "/register", PAYMENTS);
        long missed =
                root.ok("GET", "n1", "/v1/status", "").path("commit_index").asLong();
        String large = PAYMENTS.replace("payments", "large")
                .replace("}", ", \"metadata\": {\"a\": \"" + "x".repeat(8_000) + "\"}}");
        for (int i = 0; i < 400; i++) { // fills one log segment plus the preserved entries
            root.ok("POST", "n1", "/register", large);
        }
        // A snapshot waits for the consistency check, so no fixed number of writes is guaranteed to trigger one.
        eventually(() -> {
            for (int i = 0; i < 10; i++) {
                root.ok("POST", "n1", "/register", large);
            }
            assertThat(List.of("n1", "n2")).allMatch(id -> nodes.firstLogIndex(id) > missed);
        });
        nodes.start("n3");
        awaitConsistencyCheck();

        eventually(() -> assertThat(logged()).contains("Installed a snapshot"));
        JsonNode historyEntry =
                root
                        .ok("GET", "n3", "/v1/namespaces/default/services/payments/history", "")
                        .findParents("caller")
                        .stream()
                        .filter(each -> each.path("caller").asText().equals("token:late"))
                        .findAny()
                        .orElseThrow();
        assertThat(Instant.ofEpochMilli(historyEntry.path("wall_millis").asLong()))
                .isBetween(Instant.now().minusSeconds(3_600), Instant.now());
        root.withToken(token("late")).ok("POST", "n3", "/register", PAYMENTS);
        eventually(() -> assertThat(directory.resolve("audit-n1"))
                .content()
                .containsOnlyOnce("\"who\":\"token:late\"")
                .contains(
                        "\"from\":\"127.0.0.1\",\"what\":\"register default/payments/10.0.0.7:1\",\"outcome\":\"OK\",\"revision\":"
                                + historyEntry.path("revision").asLong() + '}',
                        "\"outcome\":\"UNAUTHENTICATED\""));
    }

    @Test
    @Order(5)
    void aRestoredClusterEnforcesAccessControlRegardlessOfConfiguration() throws Exception {
        Path backup = directory.resolve("backup");
        try (OutputStream out = Files.newOutputStream(backup)) {
            var parts = nodes.admin("n1")
                    .withInterceptors(AuthFixtures.bearerInterceptor(token("root")))
                    .backup(BackupRequest.getDefaultInstance());
            while (parts.hasNext()) {
                parts.next().getContent().writeTo(out);
            }
        }
        Files.writeString(
                directory.resolve("answers"),
                root.send("GET", "n1", "/metrics", "").body()
                        + root.send("POST", "n1", "/v1/grants:revoke", "{\"who\": \"" + token("pay") + "\"}")
                                .body()
                        + root.withToken(token("pay") + ' ' + token("pay"))
                                .send("POST", "n1", "/register", PAYMENTS)
                                .body());
        nodes.stopAll();

        try (InProcessCluster restored =
                new InProcessCluster(1, directory.resolve("restored"), "", "restored", Optional.of(backup))) {
            ClusterHttpClient anonymous = new ClusterHttpClient(restored);
            eventually(() -> anonymous.withToken(token("pay")).ok("POST", "n1", "/register", PAYMENTS));
            assertThat(anonymous.status("POST", "n1", "/register", PAYMENTS)).isEqualTo(401);
        }
    }

    @Test
    @Order(6)
    void noSecretIsInAnyLogSnapshotBackupOrResponse() throws IOException {
        Files.writeString(directory.resolve("log"), logged());
        List<String> secrets =
                Stream.of("root", "pay", "late", "n1").map(TokenFormat::hash).toList();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(secrets)
                        .as("%s", file)
                        .noneMatch(Files.readString(file, StandardCharsets.ISO_8859_1)::contains);
            }
        }
    }

    /** Returns the outcomes of a status request over gRPC, HTTP/1.1 and HTTP/2, with a client certificate that has these URIs. */
    private List<String> statusFor(String... uris) throws Exception {
        TlsTestClient client = new TlsTestClient(authority.issue(TestCertificateAuthority.request(uris)), authority);
        ManagedChannel channel = client.channel(nodes.port("n2", PortType.GRPC));
        Throwable thrown = catchThrowable(
                () -> AdminServiceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance()));
        channel.shutdownNow();
        List<String> outcomes = new ArrayList<>(List.of(
                thrown == null
                        ? "OK"
                        : io.grpc.Status.fromThrowable(thrown).getCode().name()));
        URI status = URI.create(nodes.http("n2").replace("http", "https") + "/v1/status");
        for (HttpClient.Version version : HttpClient.Version.values()) {
            outcomes.add(Integer.toString(client.http(version)
                    .send(HttpRequest.newBuilder(status).build(), BodyHandlers.discarding())
                    .statusCode()));
        }
        return outcomes;
    }

    /** Waits until all nodes have passed a consistency check at or after the current commit index. Writes to advance the log. */
    private void awaitConsistencyCheck() throws Exception {
        long index = root.ok("GET", "n1", "/v1/status", "").path("commit_index").asLong();
        eventually(() -> {
            for (String id : nodes.ids()) {
                root.ok("POST", id, "/register", PAYMENTS.replace("payments", "other"));
                assertThat(root.ok("GET", id, "/v1/status", "")
                                .path("agreed_index")
                                .asLong())
                        .isGreaterThanOrEqualTo(index);
            }
        });
    }

    private String logged() {
        synchronized (log) {
            return log.list.stream().map(ILoggingEvent::getFormattedMessage).collect(Collectors.joining("\n"));
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(assertion);
    }
}
