package io.serviceregistry.node.boot;

import static io.serviceregistry.node.boot.RestNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Concurrently;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.RealSocketErrors;
import io.serviceregistry.testkit.LinkConditions;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.TcpProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests read replicas as processes, on default settings unless a test names one. */
class ReplicaFailureClusterTest {
    private static final Duration TTL = Duration.ofSeconds(5);

    @TempDir
    private Path directory;

    private NodeProcesses nodes;
    private String token = "";

    @AfterEach
    void killNodes() {
        nodes.close();
    }

    @Test
    void aReplicaReadsLinearizablyAndResumesWithoutAnImageWhenVotersFail() {
        start(3, 1, "");
        RestNode replica = node("r1");
        assertReadsEveryWriteOf("n1", "first");

        String source = awaitFollowerAsSource();
        nodes.process(source).pause();
        assertReadsEveryWriteOf(leader(), "paused");
        nodes.process(source).resume();

        String killed = leader();
        nodes.kill(killed);
        eventually(() -> assertThat(leader()).isNotIn("", killed));
        assertReadsEveryWriteOf("r1", "elected");

        nodes.ids().forEach(nodes::kill);
        eventually(() -> assertThat(replica.get(RestNode.SERVICE + "/instances?read.consistency=local")
                        .at("/header/age_millis")
                        .asLong())
                .isGreaterThan(2_000));
        assertThat(replica.readLocally().body()).contains("elected-0-0");
        assertThat(replica.status().get("awaits_quorum").asBoolean()).isTrue();
        nodes.start();
        node("n2").awaitReady();
        replica.awaitReady();
        assertReadsEveryWriteOf("n2", "restarted");
        assertThat(nodes.log("r1")).containsOnlyOnce("Loaded the state");
    }

    @Test
    void leasesSurviveTheLossOfTheLastReplicaAndARestartOfTheVoterAndExpireOnceOneIsBack() {
        start(1, 1, "");
        node("r1").register("dead", TTL);

        nodes.kill("r1");

        assertStaysRegistered(node("n1"), "no replica is ready");

        nodes.kill("n1");
        nodes.start("n1");
        assertStaysRegistered(node("n1").awaitReady(), "no replica is ready");
        nodes.start("r1");
        eventually(() -> assertThat(node("r1").instances()).isEmpty());
    }

    @Test
    @LongForm
    void aReplicaServesARebuiltClusterAndOneWithANewIdWithoutASupervisor() throws IOException {
        start(1, 1, "");
        node("r1").register("former");

        nodes.kill("n1");
        DurableFiles.deleteTree(nodes.dataDirectory("n1"));
        nodes.start("n1");
        node("n1").awaitReady().register("rebuilt");

        eventually(() -> assertThat(nodes.log("r1")).contains("Discarding the state of this replica"));
        assertThat(node("r1").awaitReady().instances()).containsExactly("rebuilt");

        nodes.kill("n1");
        DurableFiles.deleteTree(nodes.dataDirectory("n1"));
        Files.writeString(nodes.writeConfig("r1"), "cluster: {");
        nodes.setClusterId("restored");
        nodes.start("n1");
        node("n1").awaitReady().register("restored");
        eventually(() -> assertThat(nodes.log("r1")).contains("the cluster was replaced: n1 has the cluster.id"));
        nodes.writeConfig("r1");

        eventually(() -> assertThat(nodes.log("r1")).contains("its cluster.id is now restored"));
        assertThat(node("r1").awaitReady().instances()).containsExactly("restored");
    }

    @Test
    @LongForm
    void leasesSurviveEachOfSeveralLossesOfAllReplicas() {
        start(1, 2, "");
        List<String> replicas = List.of("r1", "r2");
        RestNode voter = node("n1");

        // Enough to use up the suspension that one overloaded node may cause.
        for (int loss = 0; loss < 4; loss++) {
            eventually(() -> assertThat(
                            voter.status().get("expiry_suspended_reason").asText())
                    .isEmpty());
            replicas.forEach(id -> nodes.process(id).pause());
            voter.register("waiting", TTL);

            await().during(TTL.plusSeconds(1))
                    .atMost(TTL.multipliedBy(4))
                    .untilAsserted(() -> assertThat(voter.instances()).contains("waiting"));
            replicas.forEach(id -> nodes.process(id).resume());
        }
    }

    @Test
    @LongForm
    void aRenewalSucceedsIfPermissionsChangeWhileTheSourceOfTheReplicaHangs() throws IOException {
        Path operators = Files.writeString(directory.resolve("operators"), "root " + AuthFixtures.hash("root"));
        token = AuthFixtures.token("root");
        start(3, 1, "auth: {mode: closed, operators: '%s'}".formatted(operators));
        grantRegister(node(leader()), "app");
        RestNode application = new RestNode(node("r1").url(), AuthFixtures.token("app"));
        application.register("live");
        String renewal = "{\"lease_ids\": [%s]}"
                .formatted(node("r1")
                        .get(RestNode.SERVICE + "/instances?with_lease_state=true")
                        .findValue("lease_id"));
        application.ok("POST", "/v1/leases:renew", renewal);

        String source = awaitFollowerAsSource();
        RestNode leader = node(leader());
        nodes.process(source).pause();
        grantRegister(leader, "other");

        assertThat(application.ok("POST", "/v1/leases:renew", renewal).path("exceptions"))
                .isEmpty();
    }

    @Test
    @LongForm
    void oneHungReplicaSuspendsExpiryOnlyIfItIsRequired() {
        start(1, 3, "replicas: {min-ready: 2}");
        nodes.process("r1").pause();
        node("r2").register("first", TTL);
        eventually(() -> assertThat(node("r3").instances()).isEmpty());
        node("r2").register("dead", TTL);

        nodes.process("r2").pause();

        assertStaysRegistered(node("n1"), "only 1 of the 2 required replicas are ready");
        nodes.process("r2").resume();
        eventually(() -> assertThat(node("r2").instances()).isEmpty());
    }

    @Test
    @LongForm
    void aReplicaThatIsCutOffServesOnlyLocalReadsAndNoneAfterItsRestart() {
        try (TcpProxy link = startWithProxy(LinkConditions.UNLIMITED)) {
            RestNode voter = voterBehindProxy();
            RestNode replica = node("r1").awaitReady();
            replica.register("dead", TTL);
            assertThat(replica.instances()).containsExactly("dead");
            assertThat(nodes.log("n1")).doesNotContain("no replica is ready");

            link.cut();
            voter.register("missed");

            assertThat(replica.send("GET", RestNode.SERVICE + "/instances", "").body())
                    .contains("NO_QUORUM");
            assertThat(replica.readLocally().body())
                    .contains("dead", "age_millis")
                    .doesNotContain("missed");
            eventually(
                    () -> assertThat(replica.send("GET", "/readyz", "").body()).contains("n1 does not respond"));
            assertStaysRegistered(voter, "no replica is ready");
            nodes.kill("r1");
            nodes.start("r1");
            eventually(() ->
                    assertThat(replica.send("GET", "/v1/members", "").body()).contains("NOT_READY", "permissions"));
            await().during(Duration.ofSeconds(6))
                    .atMost(RestNode.TIMEOUT)
                    .until(() -> replica.readLocally().statusCode() == 503);
            link.heal();
            eventually(() -> assertThat(replica.instances()).containsExactly("missed"));
        }
    }

    @Test
    @LongForm
    void aReplicaThatAFirewallRejectsDoesNotTellItsClientsToStay() {
        try (TcpProxy link = startWithProxy(LinkConditions.UNLIMITED)) {
            RestNode replica = node("r1").awaitReady();
            eventually(() -> assertThat(replica.status().get("awaits_quorum").asBoolean())
                    .isFalse());

            link.reject();

            eventually(() -> assertThat(replica.status().get("not_ready_reason").asText())
                    .contains(RealSocketErrors.refusedConnection().getMessage()));
            assertThat(replica.status().get("awaits_quorum").asBoolean()).isFalse();
        }
    }

    @Test
    @LongForm
    void leasesSurviveIfTheFirstReplicaIsCutOffAsSoonAsItIsReady() {
        // The delay keeps a report in transit for longer than the test needs to cut the link.
        try (TcpProxy link = startWithProxy(LinkConditions.delayed(Duration.ofMillis(300)))) {
            node("r1").awaitReady();

            link.cut();

            RestNode voter = voterBehindProxy();
            voter.register("dead", TTL);
            assertStaysRegistered(voter, "no replica is ready");
        }
    }

    /** Starts a voter, and a replica that reaches it through the returned proxy. */
    private TcpProxy startWithProxy(LinkConditions conditions) {
        nodes = NodeProcesses.planned(1, directory, NodeEnvironment.LOOPBACK)
                .withHttp(1)
                .withSettings(id -> id.equals("n1") ? "  bind-host: 127.0.0.2" : "");
        nodes.start();
        nodes.start(nodes.addReplica());
        int port = nodes.member("n1").peerPort();
        return new TcpProxy(
                new InetSocketAddress("127.0.0.1", port), new InetSocketAddress("127.0.0.2", port), conditions);
    }

    private RestNode voterBehindProxy() {
        return new RestNode("http://127.0.0.2:" + nodes.member("n1").httpPort());
    }

    private void start(int voters, int replicas, String settings) {
        nodes = NodeProcesses.planned(voters, directory, NodeEnvironment.LOOPBACK)
                .withHttp(voters)
                .withSettings(id -> settings);
        nodes.start();
        IntStream.range(0, replicas).forEach(i -> nodes.start(nodes.addReplica()));
        nodes.ids().forEach(id -> node(id).awaitReady());
        eventually(() -> assertThat(node("n1").status().get("replicas").findValuesAsText("ready"))
                .hasSize(replicas)
                .containsOnly("true"));
    }

    private void assertReadsEveryWriteOf(String writer, String prefix) {
        Concurrently.forEach(List.of(0, 1, 2, 3), caller -> {
            for (int i = 0; i < 5; i++) {
                String id = prefix + '-' + caller + '-' + i;
                node(writer).register(id);
                assertThat(node("r1").instances()).contains(id);
            }
        });
    }

    private static void assertStaysRegistered(RestNode leader, String reason) {
        await().during(TTL.multipliedBy(2))
                .atMost(TTL.multipliedBy(4))
                .untilAsserted(() -> assertThat(leader.instances()).contains("dead"));
        assertThat(leader.status().get("expiry_suspended_reason").asText()).isEqualTo(reason);
        assertThat(leader.status().get("expiry_suspended_cause").asText())
                .isEqualTo("EXPIRY_SUSPENSION_CAUSE_REPLICA_SHORTAGE");
    }

    private String awaitFollowerAsSource() {
        return await().atMost(RestNode.TIMEOUT)
                .until(
                        () -> node("n1").status().at("/replicas/0/source_id").asText(),
                        id -> !id.isEmpty() && !id.equals(leader()));
    }

    private static void grantRegister(RestNode node, String name) {
        node.ok("POST", "/v1/grants", """
                {"who": "token:%s", "token_hash": "%s", "rules": [{"verbs": ["VERB_REGISTER"], "service": "orders"}]}
                """.formatted(name, AuthFixtures.hash(name)));
    }

    private String leader() {
        return node("r1").awaitReady().status().at("/header/leader_id").asText();
    }

    private RestNode node(String id) {
        return new RestNode("http://" + nodes.member(id).http(), token);
    }
}
