package io.serviceregistry.cli.agent;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static io.serviceregistry.client.EffectiveStatus.DOWN;
import static io.serviceregistry.client.EffectiveStatus.DRAINING;
import static io.serviceregistry.client.EffectiveStatus.LAPSED;
import static io.serviceregistry.client.EffectiveStatus.UP;
import static io.serviceregistry.client.EffectiveStatus.WARN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.agent.docker.FakeDockerEngine;
import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceAnswer;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceNotFoundException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewChange;
import io.serviceregistry.client.ViewListener;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.Node;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests real agent processes against one real node. The tests are ordered so that several of them share one slow outage. */
@Timeout(240)
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AgentClusterTest {
    private static final Duration TTL = Duration.ofSeconds(4);
    private static final int OUTAGE = Order.DEFAULT + 1;

    @TempDir
    private static Path folder;

    private static List<Integer> ports;
    private static NodeConfig config;
    private static Node node;
    private static RegistryClient client;
    private static AgentProcess agent;
    private static @Nullable AgentProcess lateAgent;

    @BeforeAll
    static void start() throws Exception {
        ports = FreePorts.find(4);
        agent = new AgentProcess(folder.resolve("a"), address(), "200ms");
        agent.define("edited", "check: {command: 'echo fine$REGISTRY_SECRET', timeout: 1m}");
        config = NodeConfigs.disposable(
                """
            cluster:
              id: test
              members: [{id: n1, grpc: "%s", http: "127.0.0.1:%d", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d"}]
            node: {id: n1, data-dir: "%s"}
            lease: {grace: 1m}
            """.formatted(address(), ports.get(1), ports.get(2), ports.get(3), folder.resolve("data")));
        node = Node.start(config, new RecordingFaultHandler());
        client = RegistryClient.builder()
                .addresses(address())
                .callDeadline(Duration.ofMinutes(1))
                .build();
    }

    @AfterAll
    static void stop() {
        Stream.concat(Stream.of(agent), Stream.ofNullable(lateAgent))
                .forEach(each -> each.process.destroyForcibly().onExit().join());
        client.close();
        assertThat(node.stop()).isEmpty();
    }

    @Test
    void nginxIsUpOnlyWhileItResponds() throws Exception {
        assumeTrue(
                new ProcessBuilder("sh", "-c", "nginx -v").start().waitFor() == 0,
                "SKIPPED: nginx is not installed (Debian: apt-get install nginx)");
        int port = FreePorts.find(1).get(0);
        Files.writeString(folder.resolve("nginx.conf"), """
            daemon off; master_process off; pid nginx.pid; events {}
            http {
              client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
              access_log off;
              server { listen 127.0.0.1:%d; return 200; }
            }
            """.formatted(port));
        put(
                "nginx/1",
                "{'endpoint': 'http://127.0.0.1:" + port
                        + "', 'check': {'http': '/', 'interval': '300ms', 'timeout': '300ms', 'failures': 2}}");
        awaitStatus("nginx", DOWN);
        assertThat(instance("nginx").reason()).as("was never UP").isEqualTo(ChangeReason.REGISTERED);

        Process nginx =
                new ProcessBuilder("nginx", "-e", "stderr", "-p", folder.toString(), "-c", "nginx.conf").start();
        try {
            awaitStatus("nginx", UP);
            TestProcesses.signal("STOP", nginx);
            new Socket("127.0.0.1", port).close(); // the frozen process still accepts connections
            awaitStatus("nginx", DOWN);
            TestProcesses.signal("CONT", nginx);
            awaitStatus("nginx", UP);
        } finally {
            nginx.destroyForcibly().waitFor();
            agent.call("DELETE /v1/instances/nginx/1", "");
        }
    }

    @Test
    void aliasCheckFollowsTtlReportsAndDraining() throws IOException {
        put("queue/1", "{'check': {'ttl': '1h'}}");
        put("worker/1", "{'check': {'alias': {'service': 'queue'}, 'interval': '100ms', 'failures': 1}}");
        awaitStatus("worker", DOWN);

        put("queue/1/checks/ttl", "{'status': 'warning', 'output': '3 waiting'}");
        awaitStatus("worker", WARN);
        assertThat(instance("queue").spec().checks()).extracting(Check::output).containsExactly("3 waiting");

        put("queue/1/drain", "");
        awaitStatus("queue", DRAINING);
        awaitStatus("worker", DOWN);
        assertThat(agent.call("DELETE /v1/instances/queue/1/drain", "")).startsWith("202");
        awaitStatus("queue", WARN);

        put("queue/1", "{'check': {'ttl': '100ms'}}");
        awaitStatus("queue", DOWN);
    }

    @ParameterizedTest
    @CsvSource({"standby, critical, DOWN, PASSING", "primary, passing, UP, CRITICAL"})
    void replacesACheckResultThatWasSetByHand(String service, String own, EffectiveStatus status, CheckStatus byHand)
            throws IOException {
        put(service + "/1", "{'ttl': '4s', 'check': {'ttl': '1h', 'initial': '" + own + "'}}");
        awaitStatus(service, status);

        client.update(InstanceUpdate.of(InstanceKey.of(service, "1")).withWeight(7));
        client.reportCheck(InstanceKey.of(service, "1"), 0, "ttl", byHand, "");

        awaitStatus(service, status);
        assertThat(instance(service).spec().weight()).isEqualTo(7);
        agent.call("DELETE /v1/instances/" + service + "/1", "");
    }

    @Test
    void tagsFollowTheirChecksWithoutChangingTheStatus() throws IOException {
        put(
                "cache/1",
                "{'tags': ['a', 'warm'], 'checks': [{'ttl': '1h', 'tag': 'warm'}, {'ttl': '1h', 'tags': ['warm', 'b']}]}");
        awaitTags("cache", "1", "a");

        put("cache/1/checks/ttl-2", "{'status': 'passing'}");
        awaitTags("cache", "1", "a", "b");
        put("cache/1/checks/ttl", "{'status': 'passing'}");
        awaitTags("cache", "1", "a", "b", "warm");
        put("cache/1/checks/ttl-2", "{'status': 'warning'}");
        awaitTags("cache", "1", "a");
        agent.call("DELETE /v1/instances/cache/1", "");
    }

    @Test
    void aSecondClaimantWaitsUntilTheCheckOfTheHolderFails() throws IOException {
        put("pg/1", "{'check': {'ttl': '1h', 'exclusive-tag': 'primary'}}");
        put("pg/2", "{'check': {'ttl': '1h', 'exclusive-tag': 'primary', 'initial': 'passing'}}");
        awaitTags("pg", "1");
        awaitTags("pg", "2", "primary");

        put("pg/1/checks/ttl", "{'status': 'passing'}");
        eventually()
                .untilAsserted(
                        () -> assertThat(instance("pg").spec().exclusiveTags()).containsExactly("primary"));
        put("pg/2", "{'tag': 'edited', 'check': {'ttl': '1h', 'exclusive-tag': 'primary', 'initial': 'passing'}}");
        awaitTags("pg", "2", "edited", "primary");
        awaitTags("pg", "1");

        put("pg/2/checks/ttl", "{'status': 'critical'}");
        awaitTags("pg", "1", "primary");
        awaitTags("pg", "2", "edited");
        agent.call("DELETE /v1/instances/pg/1", "");
        agent.call("DELETE /v1/instances/pg/2", "");
    }

    @Test
    void drainsAnInstanceAgainThatWasSetUpByHand() throws IOException {
        put("leaving/1", "{'ttl': '4s'}");
        put("leaving/1/drain", "");
        awaitStatus("leaving", DRAINING);

        client.update(InstanceUpdate.of(InstanceKey.of("leaving", "1")).withStatus(ReportedStatus.UP));

        awaitStatus("leaving", DRAINING);
        agent.call("DELETE /v1/instances/leaving/1", "");
    }

    @Test
    void rejectedEditLeavesTheInstanceRegisteredAndChecked() {
        InstanceSpec good = InstanceSpec.of(InstanceKey.of("misedited", "1"));
        InstanceSpec bad = good.withZone("no zone");
        InstanceRegistrar registrar = new InstanceRegistrar(client, good, 0);
        eventually().untilAsserted(() -> {
            registrar.reconcile(bad, 0);
            assertThat(registrar.statusText()).startsWith("rejected");
        });

        eventually().untilAsserted(() -> {
            registrar.reconcile(bad.withChecks(List.of(new Check("a", CheckStatus.CRITICAL))), 0);
            assertThat(instance("misedited").status()).isEqualTo(DOWN);
        });
        eventually().untilAsserted(() -> {
            registrar.reconcile(good.withZone("b"), 0);
            assertThat(instance("misedited").spec().zone()).isEqualTo("b");
        });
        var unused = registrar.close();
    }

    @Test
    void firstResponseForAServiceReportsConnected() {
        AtomicInteger names = new AtomicInteger();
        eventually()
                .untilAsserted(
                        () -> { // retries if a watch really was disconnected
                            for (int i = 0; i < 20; i++) {
                                assertThat(agent.call(
                                                "GET /v1/services/new" + names.incrementAndGet() + "?wait=1m", ""))
                                        .contains("'connected':true");
                            }
                        });
    }

    @Test
    void sighupDoesNotStopTheAgent() throws Exception {
        agent.awaitLog("Read .");
        TestProcesses.signal("HUP", agent.process);

        put("survivor/1", "{}");
        awaitStatus("survivor", UP);
    }

    @Test
    void longPollCompletesOnTheNextChange() throws Exception {
        String none = agent.call("GET /v1/services/awaited?wait=1m", "");
        assertThat(none).contains("'empty_reason':'NO_SUCH_SERVICE'");
        FutureTask<String> watch = new FutureTask<>(() -> agent.call(
                "GET /v1/services/awaited?wait=5m&after=" + none.replaceFirst("(?s).*'revision':(\\d+).*", "$1"), ""));
        new Thread(watch).start();

        put("awaited/a%2Fb+c", "{}");

        assertThat(watch.get()).contains("'instance_id':'a/b+c'");
    }

    @Test
    void allLongPollsReceiveTheWholeChunkedResponse() throws Exception {
        String metadata = "{'metadata':{'note':'" + "x".repeat(7_000) + "'}}";
        for (int i = 0; i < 6; i++) {
            put("crowded/" + i, metadata);
        }
        eventually()
                .untilAsserted(() -> assertThat(
                                agent.call("GET /v1/services/crowded", "").split("'instance_id'", -1))
                        .hasSize(7));
        String revision = agent.call("GET /v1/services/crowded", "").replaceFirst("(?s).*?'revision':(\\d+).*", "$1");
        List<FutureTask<String>> waiters = Stream.generate(() ->
                        new FutureTask<>(() -> agent.call("GET /v1/services/crowded?wait=5m&after=" + revision, "")))
                .limit(20)
                .toList();
        waiters.forEach(waiter -> new Thread(waiter).start());

        put("crowded/last", "{}");

        for (FutureTask<String> waiter : waiters) {
            assertThat(waiter.get().strip())
                    .startsWith("200")
                    .hasSizeGreaterThan(42_000)
                    .endsWith("}]}");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "403, Host: localhost.rebound.example",
        "403, Host: localhost|Origin: null",
        "403, Host: localhost|Sec-Fetch-Site: cross-site",
        "401, Host: localhost"
    })
    void rejectsBrowserAndUnauthenticatedRequests(String status, String headers) throws IOException {
        assertThat(agent.call("PUT /v1/instances/stranger/1", headers.replace("|", "\r\n"), "{}"))
                .startsWith(status);
        assertThat(agent.call("GET /v1/instances", "")).startsWith("200").doesNotContain("stranger");
    }

    @Test
    void apiCannotRunCommandsOrOverrideFiles() throws IOException {
        assertThat(agent.call("PUT /v1/instances/run/1", "{'check': {'Command': 'true'}}"))
                .startsWith("400")
                .contains("files can have commands");
        awaitStatus("edited", UP);
        assertThat(agent.call("PUT /v1/instances/edited/1", "{}")).startsWith("409");
        assertThat(agent.call("DELETE /v1/instances/edited/1", "")).startsWith("409");
        assertThat(agent.call("PUT /v1/instances/edited/1/checks/command", "{'status': 'passing'}"))
                .startsWith("404");
    }

    @Test
    void containerStaysRegisteredUntilDockerReportsItGone() throws IOException {
        Path socket = agent.folder.resolve("docker.sock");
        try (FakeDockerEngine docker = new FakeDockerEngine(socket)) {
            docker.setContainers(
                    FakeDockerEngine.listOf(ports.get(1), Map.of("registry.service", "boxed", "registry.id", "1")));
            awaitStatus("boxed", UP);
        }
        eventually()
                .untilAsserted(
                        () -> assertThat(agent.call("GET /v1/instances", "")).contains("Docker at"));
        assertThat(agent.call("DELETE /v1/instances/boxed/1", "")).startsWith("409");

        try (FakeDockerEngine restarted = new FakeDockerEngine(socket)) {
            restarted.setContainers(FakeDockerEngine.listOf(ports.get(1), Map.of()));
            eventually().untilAsserted(() -> assertGone("boxed"));
        }
    }

    @Test
    void aContainerThatCrashesIsALossUntilItStartsAgain() throws IOException {
        try (FakeDockerEngine docker = new FakeDockerEngine(agent.folder.resolve("docker.sock"))) {
            JsonNode list =
                    FakeDockerEngine.listOf(ports.get(1), Map.of("registry.service", "crashing", "registry.id", "1"));
            docker.setContainers(list);
            awaitStatus("crashing", UP);
            eventually().until(docker::hasSubscriber);

            docker.die(139);

            eventually()
                    .untilAsserted(
                            () -> assertThat(get("losses?service=crashing")).contains("\"crashed\":true"));
            assertThat(get("history?service=crashing"))
                    .contains("crashed: signal SIGSEGV (exit code 139)")
                    .doesNotContain("DRAINING");

            docker.setContainers(list);
            awaitStatus("crashing", UP);
            assertThat(get("losses?service=crashing")).doesNotContain("crashing");
        }
    }

    @Test
    void aContainerIsDownWhileItIsUnhealthyAndAfterARestartUntilItsCheckPasses() throws IOException {
        try (FakeDockerEngine docker = new FakeDockerEngine(agent.folder.resolve("docker.sock"))) {
            try (ServerSocket service =
                    new ServerSocket(FreePorts.find(1).get(0), 1_000, InetAddress.getByName("127.0.0.1"))) {
                // The failure threshold is so high that only the restart can make the check critical.
                JsonNode list = FakeDockerEngine.listOf(
                        service.getLocalPort(),
                        Map.of(
                                "registry.service",
                                "restarted",
                                "registry.id",
                                "1",
                                "registry.check.interval",
                                "1s",
                                "registry.check.timeout",
                                "1s",
                                "registry.check.failures",
                                "100"));
                ((ObjectNode) list.get(0)).put("Status", "Up 1 minute (unhealthy)");
                docker.setContainers(list);
                awaitStatus("restarted", DOWN);
                ((ObjectNode) list.get(0)).put("Status", "Up 1 minute (healthy)");
                docker.setContainers(list);
                awaitStatus("restarted", UP);
            }

            docker.restart();

            awaitStatus("restarted", DOWN);
        }
    }

    @Test
    @Order(OUTAGE)
    void noLeaseExpiresInAnOutageOfThreeTtls() throws Exception {
        awaitStatus("edited", UP);
        put("rivalled/1", "{'ttl': '1s'}");
        awaitStatus("rivalled", UP);
        client.register(InstanceSpec.of(InstanceKey.of("rivalled", "1"))
                .withZone("rival")
                .withLease(LeasePolicy.withoutTtl()));
        agent.awaitLog("rivalled/1: another client");
        put("removed/1", "{'ttl': '1h'}");
        agent.awaitLog("removed/1: registered");
        put("steady/1", "{'ttl': '" + TTL.toSeconds() + "s'}");
        eventually()
                .untilAsserted(() ->
                        assertThat(agent.call("GET /v1/services/steady", "")).contains("'status':'UP'"));
        InstanceKey steady = InstanceKey.of("steady", "1");
        long began = System.nanoTime();
        InstanceAnswer before = client.getInstance(steady);

        assertThat(node.stop()).isEmpty();
        long stopped = System.nanoTime();
        assertThat(agent.call("DELETE /v1/instances/removed/1", "")).startsWith("202");
        agent.define("edited", "zone: b, check: {command: 'echo fine$REGISTRY_SECRET', timeout: 1m}");
        lateAgent = new AgentProcess(folder.resolve("b"), address(), "0s");
        lateAgent.define(
                "late",
                "ttl: 1s, remove-after: never, check: {command: 'echo $$ >pid; exec sleep 600', timeout: 1h, initial: passing}");
        eventually()
                .pollDelay(TTL.multipliedBy(3))
                .untilAsserted(() -> assertThat(agent.call("GET /v1/services/steady", ""))
                        .contains("'status':'UP'", "'connected':false")
                        .containsPattern("'age_millis':\\d{5}"));
        assertThat(agent.call("GET /v1/services/unheard?wait=0s", "")).startsWith("503");
        lateAgent.awaitLog(": still registering: ");
        node = Node.start(config, new RecordingFaultHandler());
        long started = System.nanoTime();

        agent.awaitLog("steady/1: no node responds");
        eventually()
                .untilAsserted(
                        () -> assertThat(agent.call("GET /v1/instances", "")).doesNotContain("no node responds"));
        awaitStatus("steady", UP);
        InstanceAnswer after = client.getInstance(steady);
        // After the node restarts, a lease gets one more TTL as a grace period.
        Duration served = Duration.ofNanos(stopped - began + Math.max(0, System.nanoTime() - started - TTL.toNanos()));
        assertThat(instance("rivalled").spec().zone()).isEqualTo("rival");
        client.deregister(InstanceKey.of("rivalled", "1"));
        assertThat(after.instance().leaseId()).isEqualTo(before.instance().leaseId());
        boolean lapsed = after.instance().lapses() != before.instance().lapses();
        assumeTrue(
                !lapsed
                        || served.compareTo(Objects.requireNonNullElse(
                                        before.instance().leaseRemaining(), Duration.ZERO))
                                < 0,
                "SKIPPED: the machine stalled for the rest of the lease while the node was up");
        assertThat(lapsed).isFalse();
    }

    @Test
    @Order(OUTAGE + 1)
    void killingTheAgentExpiresItsLeasesAndKillsItsCommands() throws IOException {
        AgentProcess killed = Objects.requireNonNull(lateAgent);
        awaitStatus("late", UP);
        long command = TestProcesses.awaitPid(killed.folder.resolve("pid"));

        killed.process.destroyForcibly();

        awaitStatus("late", LAPSED);
        TestProcesses.awaitExit(command);
    }

    @Test
    @Order(OUTAGE + 2)
    void aFileEditedInTheOutageReplacesItsInstanceWithoutAGap() {
        eventually()
                .untilAsserted(
                        () -> assertThat(instance("edited").spec().zone()).isEqualTo("b"));

        assertThat(instance("edited"))
                .extracting(Instance::status, Instance::reason)
                .containsExactly(UP, ChangeReason.REPLACED);
        assertThat(instance("edited").spec().checks()).extracting(Check::output).containsExactly("fine");
    }

    @Test
    @Order(OUTAGE + 3)
    void anInstanceRemovedInTheOutageIsDeregisteredAfterIt() {
        eventually().untilAsserted(() -> assertGone("removed"));
    }

    @Test
    @Order(OUTAGE + 3)
    void reregistersAnIdThatAnotherClientHasReleased() {
        awaitStatus("rivalled", UP);
    }

    @Test
    @Order(OUTAGE + 4)
    void aRestartKeepsRegistrationsResultsAndDrains() throws Exception {
        put("reporting/1", "{'ttl': '1h', 'check': {'ttl': '1h'}}");
        put("reporting/1/checks/ttl", "{'status': 'passing'}");
        put("resting/1", "{'ttl': '1h'}");
        put("resting/1/drain", "");
        put("dropped/1", "{'ttl': '1h'}");
        awaitStatus("reporting", UP);
        awaitStatus("resting", DRAINING);
        awaitStatus("dropped", UP);
        long reporting = instance("reporting").leaseId();
        long resting = instance("resting").leaseId();
        assertThat(agent.call("DELETE /v1/instances/dropped/1", "")).startsWith("202");

        TestProcesses.signal("USR1", agent.process);
        assertThat(agent.process.waitFor()).isZero();
        assertThat(instance("reporting"))
                .extracting(Instance::status, Instance::leaseId)
                .containsExactly(UP, reporting);
        agent = new AgentProcess(agent.folder, address(), "200ms");

        eventually()
                .untilAsserted(() -> assertThat(instance("reporting").leaseId()).isGreaterThan(reporting));
        eventually()
                .untilAsserted(() -> assertThat(instance("resting").leaseId()).isGreaterThan(resting));
        assertThat(instance("reporting"))
                .extracting(Instance::status, Instance::reason)
                .containsExactly(UP, ChangeReason.REPLACED);
        assertThat(instance("resting").status()).isEqualTo(DRAINING);
        assertThat(agent.call("GET /v1/instances", "")).doesNotContain("dropped");
        agent.awaitLog("edited/1: registered");
    }

    @Test
    @Order(OUTAGE + 5)
    void gracefulShutdownDrainsAndThenDeregisters() throws InterruptedException {
        List<EffectiveStatus> seen = new CopyOnWriteArrayList<>();
        try (ServiceView view = client.view(ViewQuery.of("edited"))) {
            view.addListener(new ViewListener() {
                @Override
                public void changed(ViewChange change) {
                    change.current().all().forEach(instance -> seen.add(instance.status()));
                }
            });
            view.awaitSynced(Duration.ofMinutes(1));

            agent.process.destroy();

            assertThat(agent.process.waitFor()).isEqualTo(143);
            eventually().untilAsserted(() -> assertGone("edited"));
            eventually().untilAsserted(() -> assertThat(seen).endsWith(DRAINING));
        }
    }

    private static void put(String path, String body) throws IOException {
        assertThat(agent.call("PUT /v1/instances/" + path, body)).startsWith("202");
    }

    /** Waits until both the gRPC and the REST API report the status. */
    private static void awaitStatus(String service, EffectiveStatus status) {
        eventually().untilAsserted(() -> {
            assertThat(instance(service).status()).isEqualTo(status);
            assertThat(get("namespaces/default/services/" + service + "/instances/1"))
                    .contains("EFFECTIVE_STATUS_" + status);
        });
    }

    private static String get(String path) throws IOException {
        try (InputStream response = URI.create("http://127.0.0.1:" + ports.get(1) + "/v1/" + path)
                .toURL()
                .openStream()) {
            return new String(response.readAllBytes(), UTF_8);
        }
    }

    /** Waits until an instance is UP with exactly these tags. */
    private static void awaitTags(String service, String id, String... tags) {
        eventually().untilAsserted(() -> {
            Instance instance = client.getInstance(InstanceKey.of(service, id)).instance();
            assertThat(instance.status()).isEqualTo(UP);
            assertThat(instance.spec().tags()).containsExactlyInAnyOrder(tags);
        });
    }

    private static void assertGone(String service) {
        assertThatThrownBy(() -> instance(service)).isInstanceOf(InstanceNotFoundException.class);
    }

    private static Instance instance(String service) {
        return client.getInstance(InstanceKey.of(service, "1")).instance();
    }

    private static String address() {
        return "127.0.0.1:" + ports.get(0);
    }
}
