package io.serviceregistry.cli.command;

import static io.serviceregistry.node.boot.SharedFederation.EAST;
import static io.serviceregistry.node.boot.SharedFederation.NORTH;
import static io.serviceregistry.node.boot.SharedFederation.WEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.cli.agent.AgentProcess;
import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.SharedFederation;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.Shared;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the federation commands, and reads of other clusters by commands, templates and the agent, against real nodes. */
@Timeout(180)
class FederationCommandsClusterTest {
    private final SharedFederation clusters;

    @TempDir
    private Path folder;

    FederationCommandsClusterTest(@Shared SharedFederation clusters) {
        this.clusters = clusters;
    }

    @Test
    void anInvitationLinksTwoClustersUntilTheyAreDisconnected() throws IOException {
        clusters.register(EAST, "shop", "cli-link", "e1", "http://10.0.1.1:80");
        assertThat(run(0, WEST, "federation status")).contains("No remote clusters");
        assertThat(run(0, WEST, "status")).doesNotContain("Remote clusters");
        assertThat(run(2, EAST, "federation invite west -n shop --service pay")).contains("access close");

        RunningCommand invite = start(EAST, "federation invite west --namespace shop");
        assertThat(invite.awaitExit()).isZero();
        assertThat(invite.printed().err()).contains("loopback", "has no token");
        Files.writeString(
                folder.resolve("east"), "\uFEFF" + invite.printed().out().replace("\n", "\r\n\r\n"));

        assertThat(run(2, EAST, "federation connect --invitation ~/east")).contains("is the id of this cluster");
        assertThat(run(0, WEST, "federation connect --invitation ~/east --max-instances 5000"))
                .contains("Connected east: the mirrors are synchronized.");
        assertThat(run(0, WEST, "discover cli-link -n shop --cluster east"))
                .containsPattern("(?s)e1.*in cluster east, from n1, at most \\S+ old");
        assertThat(run(0, WEST, "services -n shop --cluster east")).contains("cli-link", "in cluster east");
        assertThat(run(0, WEST, "status")).contains("Remote clusters: east");
        run(2, WEST, "discover cli-link -n shop --cluster east --consistency linearizable");

        assertThat(run(0, WEST, "federation connect east --priority 7")).contains("Updated east");
        assertThat(run(0, WEST, "federation status -o json"))
                .contains("\"priority\":7", "\"namespaces\":[\"shop\"]", "\"max_instances\":5000", "\"node\":\"n1\"");

        assertThat(run(0, WEST, "federation connect east -n shop,a,b --home c --no-check"))
                .doesNotContainIgnoringCase("no longer");
        assertThat(run(0, WEST, "federation connect east -n a --no-homes --no-check"))
                .contains("No longer mirrored from east: b, shop.", "east is no longer the home of: c.");

        run(0, WEST, "federation disconnect east");
        run(3, WEST, "federation disconnect east");
        run(3, WEST, "discover cli-link -n shop --cluster east");
    }

    @Test
    void aWrongAddressIsReportedWithItsCause() {
        String unused = "127.0.0.1:" + FreePorts.find(1).get(0);
        String connect = "federation connect south -n shop --remote-address " + unused;
        assertThat(run(1, WEST, connect + " -o json")).contains("REMOTE_CHECK_FAILED", "UNREACHABLE", unused);
        assertThat(run(0, WEST, "federation status")).contains("No remote clusters");

        run(0, WEST, connect + " --no-check");
        eventually(() -> assertThat(run(1, WEST, "federation status"))
                .containsPattern("south +shop +n1 +SYNCING +unknown +0 +- +UNREACHABLE")
                .contains("south on n1: "));
    }

    @Test
    void aLinkThatIsDownCanBeNarrowedAndReorderedButNotWidened() {
        String unused = "127.0.0.1:" + FreePorts.find(1).get(0);
        run(0, WEST, "federation connect south -n a,b --home c --no-check --remote-address " + unused);

        // Without a mirror, the command has nothing to wait for.
        run(0, WEST, "federation connect south --priority 5 --no-namespaces");
        assertThat(run(1, WEST, "federation connect south -n a")).contains("refused the connection");
    }

    @Test
    @LongForm
    void aDrainMovesEveryReaderToTheNextClusterAndBack() throws Exception {
        clusters.register(EAST, "default", "cli-pay", "e1", "http://10.0.1.1:80");
        clusters.register(WEST, "default", "cli-pay", "w1", "http://10.0.2.1:80");
        clusters.register(NORTH, "default", "cli-pay", "n1", "http://10.0.3.1:80");
        clusters.register(NORTH, "default", "cli-pay", "n2", "http://10.0.3.2:80");
        clusters.awaitMirrored(WEST);
        clusters.awaitMirrored(NORTH);
        assertThat(run(0, EAST, "discover cli-pay --failover --min-healthy 2 --wait 1m"))
                .contains("in cluster north");
        run(1, EAST, "discover cli-pay --cluster west --drained --wait 100ms");
        assertThat(run(0, EAST, "discover cli-pay --failover --min-healthy 2")).contains("in cluster north");
        Files.writeString(
                folder.resolve("in"),
                "{{#service cli-pay~failover}}{{id}}@{{cluster}}{{#stale}} stale{{/stale}}{{/service}}");
        AgentProcess agent = new AgentProcess(
                folder.resolve("agent"),
                List.of("--address=" + clusters.address(EAST), "--config=.", "--state-file=state", "--api-port=0"));
        try (RunningCommand template = start(EAST, "template ~/in:~/out --quiet-period 10ms");
                RunningCommand watch = start(EAST, "watch cli-pay --failover")) {
            awaitFile("e1@east");
            eventually(() -> assertThat(watch.printed().out()).contains("in cluster east", "cli-pay/e1"));
            assertThat(get(agent, "cli-pay?cluster=north")).contains("'cluster':'north'", "'instance_id':'n2'");
            assertThat(get(agent, "cli-pay?cluster=south")).startsWith("400").contains("UNKNOWN_CLUSTER");
            assertThat(get(agent, "cli-pay?cluster=west&failover")).startsWith("400");

            run(0, EAST, "drain --service cli-pay --yes");
            awaitFile("w1@west");
            assertThat(run(0, EAST, "discover cli-pay --failover -o json")).contains("\"cluster\":\"west\"", "w1");
            assertThat(get(agent, "cli-pay?failover=true")).contains("'cluster':'west'", "'instance_id':'w1'");
            eventually(() -> assertThat(watch.printed().out()).contains("in cluster west", "cli-pay/w1"));

            clusters.freeze(NORTH);
            clusters.awaitStale(NORTH);
            clusters.freeze(WEST);
            awaitFile("w1@west stale");
            eventually(() -> assertThat(watch.printed().out()).containsPattern("in cluster west.*STALE"));
            assertThat(run(0, EAST, "discover cli-pay --cluster west")).contains("w1", "STALE");
            assertThat(run(1, EAST, "federation status")).containsPattern("west +default +n1 +STALE");
            assertThat(run(0, EAST, "status")).contains("west (NOT HEALTHY)");

            run(0, EAST, "undrain --service cli-pay");
            awaitFile("e1@east");
            assertThat(template.printed().err()).isEmpty();
        } finally {
            agent.process.destroyForcibly().waitFor();
        }
    }

    @Test
    void aTemplateListsAllServicesOfARemote() throws IOException {
        clusters.register(NORTH, "shop", "cli-all", "n1", "http://10.0.3.1:80");
        clusters.awaitMirrored(NORTH);
        Files.writeString(
                folder.resolve("in"),
                "{{#services shop/~cluster=north}}{{name}}@{{cluster}}={{#instances}}{{address}}{{/instances}};{{/services}}");

        run(0, EAST, "template ~/in:~/out --once");

        assertThat(folder.resolve("out")).content().contains("cli-all@north=10.0.3.1:80;");
    }

    @Test
    void commandsFollowANamespaceToItsHome() throws IOException {
        run(0, NORTH, "federation connect west --home cli-home --remote-address " + clusters.address(WEST));

        run(0, NORTH, "register jobs --id j1 -n cli-home --endpoint http://10.0.2.9:80 --ttl 5m");
        assertThat(run(0, WEST, "discover jobs -n cli-home")).contains("j1");
        for (String line : List.of(
                "discover jobs",
                "instance jobs j1",
                "watch jobs --once",
                "history jobs",
                "renew jobs j1",
                "drain jobs j1 --yes",
                "override list")) {
            assertThat(run(0, NORTH, line + " -n cli-home")).as(line).contains("j1");
        }
        run(0, NORTH, "undrain jobs j1 -n cli-home");
        run(0, NORTH, "update jobs j1 --weight 5 -n cli-home");
        assertThat(run(0, NORTH, "services -n cli-home")).contains("jobs");
        run(0, NORTH, "locks -n cli-home");
        Files.writeString(folder.resolve("in"), "{{#service cli-home/jobs}}{{id}}@{{cluster}}{{/service}}");
        run(0, NORTH, "template ~/in:~/out --once");
        assertThat(folder.resolve("out")).hasContent("j1@west");
        run(0, NORTH, "deregister jobs j1 -n cli-home");
    }

    @Test
    void aHomeMovesOnlyAfterTheOldHomeHasGivenItUp() {
        String home = " -n cli-move,shop --home cli-move --remote-address ";
        String stillHome = "still the home of the namespace cli-move";
        run(0, NORTH, "federation connect west" + home + clusters.address(WEST));

        assertThat(run(1, NORTH, "federation disconnect west")).contains(stillHome, "--no-check");
        assertThat(run(1, NORTH, "federation connect west --no-homes")).contains(stillHome);
        assertThat(run(1, NORTH, "federation connect west" + home + clusters.address(EAST)))
                .contains(stillHome);
        // The proxy is another address of the same cluster.
        run(0, NORTH, "federation connect west" + home + clusters.remote(WEST).getAddresses(0));

        run(0, WEST, "federation connect north --home cli-move --remote-address " + clusters.address(NORTH));
        assertThat(run(0, NORTH, "federation connect west --no-homes"))
                .contains("No longer mirrored from west: cli-move.");
        run(0, WEST, "services -n cli-move");
    }

    @Test
    void aLostHomeIsRemovedOnlyWithoutTheCheck() {
        String unused = "127.0.0.1:" + FreePorts.find(1).get(0);
        run(0, WEST, "federation connect south --home cli-lost --no-check --remote-address " + unused);

        assertThat(run(1, WEST, "federation disconnect south")).contains("refused the connection", "--no-check");

        run(0, WEST, "federation disconnect south --no-check");
        run(0, WEST, "services -n cli-lost");
    }

    private static String get(AgentProcess agent, String service) throws IOException {
        return agent.call("GET /v1/services/" + service + "&wait=1m", "Host: localhost", "");
    }

    private void awaitFile(String content) {
        eventually(() -> assertThat(folder.resolve("out")).hasContent(content));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(assertion);
    }

    /** Runs a command against a cluster, asserts its exit code, and returns its output. */
    private String run(int exitCode, String cluster, String line) {
        RunningCommand command = start(cluster, line);
        int actual = command.awaitExit();
        String printed = command.printed().out() + command.printed().err();
        assertThat(actual).as("%s: %s", line, printed).isEqualTo(exitCode);
        return printed;
    }

    /** Starts a command against a cluster. {@code ~/} stands for the temporary directory. */
    private RunningCommand start(String cluster, String line) {
        return new RunningCommand(
                new SystemCliClock(),
                Stream.of((line + " --timeout 60s --address " + clusters.address(cluster)).split(" "))
                        .map(word -> word.replace("~/", folder + "/"))
                        .toList());
    }
}
