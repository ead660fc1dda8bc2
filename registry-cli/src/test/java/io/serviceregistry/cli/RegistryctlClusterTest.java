package io.serviceregistry.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.RegistryctlScript.Run;
import io.serviceregistry.cli.command.RegistryCtl;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.PortOffsets;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.node.testkit.LongForm;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** End-to-end test of the README's first commands, using the launcher script, real node processes and real signals. */
@LongForm
class RegistryctlClusterTest {

    @TempDir
    private static Path temporary;

    private static RegistryctlScript ctl;
    private static Run up;

    @BeforeAll
    static void startCluster() throws Exception {
        ctl = new RegistryctlScript(temporary);
        up = ctl.run(
                "cluster",
                "up",
                "--all-apis",
                "--port-offset",
                Integer.toString(PortOffsets.reserveForAllApis()),
                "-o",
                "json");
        assertThat(up.exitCode()).as(up.toString()).isZero();
    }

    @AfterAll
    static void down() throws Exception {
        ctl.close();
    }

    @Test
    void everyNodeServesTheOptionalApisOnItsOwnPorts() throws Exception {
        JsonNode apis = up.json().get("apis");
        assertThat(apis)
                .hasSize(3)
                .allSatisfy(addresses -> assertThat(addresses).hasSize(3).doesNotHaveDuplicates());
        for (int node = 0; node < 3; node++) {
            URI dns = URI.create("dns://" + apis.get("dns").get(node).asText());
            new Socket(dns.getHost(), dns.getPort()).close();
            assertServes("http://" + apis.get("consul").get(node).asText() + "/v1/catalog/datacenters", "dc1");
            assertServes("http://" + apis.get("eureka").get(node).asText() + "/eureka/apps", "applications");
        }
    }

    private static void assertServes(String url, String content) {
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> {
            try (InputStream response = URI.create(url).toURL().openStream()) {
                assertThat(response).asString(StandardCharsets.UTF_8).contains(content);
            }
        });
    }

    @Test
    void clusterSurvivesLeaderFailureWithoutDataLoss() throws Exception {
        // The output of cluster up lists the leader and all members.
        String leader = up.json().get("leader").asText();
        assertThat(up.json().get("members")).hasSize(3);

        // Running cluster up again is a no-op.
        assertThat(ctl.run("cluster", "up").exitCode()).isZero();

        // An instance without a TTL can be registered and discovered.
        Run registered = ctl.run(
                "register",
                "payments",
                "--id",
                "p1",
                "--endpoint",
                "http://127.0.0.1:8001",
                "--ttl",
                "none",
                "--meta",
                "version=2",
                "-o",
                "json");
        assertThat(registered.exitCode()).as(registered.toString()).isZero();
        assertThat(discoverIds("payments")).containsExactly("p1");

        // A selector filters both discover and watch. An invalid selector is a usage error.
        assertThat(run("discover", "payments", "-l", "version=3", "-o", "json")
                        .json()
                        .get("empty_reason")
                        .asText())
                .isEqualTo("FILTERED_OUT");
        Run watched = run("watch", "payments", "--selector", "version in (1,2)", "--once", "-o", "json");
        assertThat(watched.exitCode()).as(watched.toString()).isZero();
        assertThat(watched.json().get("synced").get("instances").findValuesAsText("instance_id"))
                .containsExactly("p1");
        assertThat(run("watch", "payments", "--selector", "version in").exitCode())
                .isEqualTo(2);

        // An empty preferred zone falls back to all zones, and the limit is applied.
        Run zoned = run("discover", "payments", "--zone", "a", "--min-in-zone", "1", "--limit", "1", "-o", "json");
        assertThat(zoned.json().get("spilled_over").asBoolean())
                .as(zoned.toString())
                .isTrue();
        assertThat(zoned.json().get("matching").asInt()).isEqualTo(1);
        assertThat(zoned.json().get("next_page_token").isNull()).isTrue();

        // After the leader is killed, another node serves the instance, and the status shows the stopped node.
        assertThat(ctl.run("cluster", "kill", "leader", "-o", "json")
                        .json()
                        .get("node")
                        .asText())
                .isEqualTo(leader);
        assertThat(discoverIds("payments")).containsExactly("p1");
        Run degraded = ctl.run("cluster", "status", "-o", "json");
        assertThat(degraded.exitCode()).as(degraded.toString()).isEqualTo(1);
        assertThat(degraded.member(leader).get("role").asText()).isEqualTo("stopped");

        // The restarted node catches up, and all state digests match.
        assertThat(ctl.run("cluster", "start", leader).exitCode()).isZero();
        Run healed = ctl.run("cluster", "status", "-o", "json");
        assertThat(healed.exitCode()).as(healed.toString()).isZero();
        assertThat(healed.json().get("members").findValuesAsText("digest"))
                .hasSize(3)
                .allMatch(digest ->
                        digest.equals(healed.member(leader).get("digest").asText()));

        // The supervisor restarts a crashed node, and the status reports the restart.
        ProcessHandle crashed = ctl.process(leader);
        crashed.destroyForcibly();
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .until(() -> !ctl.process(leader).equals(crashed));
        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            Run recovered = ctl.run("cluster", "status", "-o", "json");
            assertThat(recovered.exitCode()).as(recovered.toString()).isZero();
            assertThat(recovered.member(leader).get("restarts").asInt()).isEqualTo(1);
        });

        // A child command runs while its instance is registered, inherits the user's locale, and sets the exit code.
        Run keepAlive = ctl.bash("""
            "$ctl" register payments --id p2 --keep-alive -- \
                sh -c "echo \\"the command has \\$LC_ALL\\"; $ctl instance payments p2; exit 7"
            """);
        assertThat(keepAlive.exitCode()).as(keepAlive.toString()).isEqualTo(7);
        assertThat(keepAlive.out()).contains("the command has C\n", "default/payments/p2");
        assertThat(run("instance", "payments", "p2").exitCode()).isEqualTo(3);

        // A client whose lease was replaced by a newer registration is fenced.
        long lease = registered.json().get("lease_id").asLong();
        assertThat(run("register", "payments", "--id", "p1", "--ttl", "none").exitCode())
                .isZero();
        assertThat(run("deregister", "payments", "p1", "--lease", Long.toString(lease))
                        .exitCode())
                .isEqualTo(6);
    }

    @Test
    void umlautsAreTheSameInEveryLocale() throws Exception {
        Run run = ctl.bash("""
            "$ctl" register owned --id o1 --ttl none --meta "owner=M${ue}ller" >&2
            "$ctl" instance owned o1
            "$ctl" backup save "Sicherung f${ue}r M${ue}ller" >&2
            ls
            """);
        assertThat(run.exitCode()).as(run.toString()).isZero();
        assertThat(run.out()).contains("owner=M\u00fcller", "Sicherung f\u00fcr M\u00fcller");
    }

    private static List<String> discoverIds(String service) throws Exception {
        Run run = ctl.run("discover", service, "-o", "json");
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run.json().get("instances").findValuesAsText("instance_id");
    }

    /** Runs registryctl in this JVM, for checks that do not depend on the launcher script or a separate process. */
    private static Run run(String... args) {
        RecordingTerminal terminal = new RecordingTerminal();
        String addresses = String.join(",", up.json().get("members").findValuesAsText("grpc"));
        ProcessContext context = new ProcessContext(
                Map.of("REGISTRY_ADDRESSES", addresses),
                null,
                "registryctl",
                temporary,
                terminal.terminal(),
                new SystemCliClock());
        int exitCode = RegistryCtl.commandLine(context).execute(args);
        return new Run(String.join(" ", args), exitCode, terminal.out(), terminal.err());
    }
}
