package io.serviceregistry.cli;

import static io.serviceregistry.cli.RegistryctlScript.PORT_OFFSET;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.RegistryctlScript.Run;
import io.serviceregistry.cli.testkit.PortOffsets;
import io.serviceregistry.node.testkit.LongForm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the operator commands on a running local cluster: pause, rolling restart, move, backup and restore. */
@LongForm
class OperatorClusterTest {

    @TempDir
    private Path temporary;

    private RegistryctlScript ctl;

    @BeforeEach
    void makeCheckout() throws Exception {
        ctl = new RegistryctlScript(temporary);
    }

    @AfterEach
    void down() throws Exception {
        ctl.close();
    }

    @Test
    void clusterSurvivesPausesRestartsMovesAndARestore() throws Exception {
        Run up = ctl.run("cluster", "up", "--port-offset", Integer.toString(PORT_OFFSET), "-o", "json");
        assertThat(up.exitCode()).as(up.toString()).isZero();
        String leader = up.json().get("leader").asText();
        assertThat(ctl.run("register", "payments", "--id", "p1", "--endpoint", "http://127.0.0.1:8001", "--ttl", "none")
                        .exitCode())
                .isZero();

        // A paused node is reported as paused, and can be resumed.
        assertThat(ctl.run("cluster", "pause", leader).exitCode()).isZero();
        assertThat(ctl.run("cluster", "status", "-o", "json")
                        .member(leader)
                        .get("role")
                        .asText())
                .isEqualTo("paused");
        assertThat(ctl.run("cluster", "resume", leader).exitCode()).isZero();

        // A rolling restart replaces every node's process and keeps the registrations.
        List<Long> before = List.of(pid("n1"), pid("n2"), pid("n3"));
        Run rolled = ctl.run("cluster", "rolling-restart", "-o", "json");
        assertThat(rolled.exitCode()).as(rolled.toString()).isZero();
        assertThat(rolled.json().get("members"))
                .allMatch(member -> member.get("healthy").asBoolean());
        assertThat(List.of(pid("n1"), pid("n2"), pid("n3"))).doesNotContainAnyElementsOf(before);
        assertThat(discoverIds("payments")).containsExactly("p1");

        // Registrations survive a full shutdown and a restart of all nodes on different ports.
        assertThat(ctl.run("cluster", "down").exitCode()).isZero();
        assertThat(ctl.run("services").exitCode()).isEqualTo(4);
        Run moved = ctl.run("cluster", "move", "--port-offset", Integer.toString(PortOffsets.reserve()), "-o", "json");
        assertThat(moved.exitCode()).as(moved.toString()).isZero();
        assertThat(moved.json().get("members"))
                .allMatch(member -> member.get("healthy").asBoolean());
        assertThat(discoverIds("payments")).containsExactly("p1");

        // A backup can be restored as a new cluster, but only into a directory without data.
        String backup = temporary.resolve("backup").toString();
        Run saved = ctl.run("backup", "save", backup, "-o", "json");
        assertThat(saved.exitCode()).as(saved.toString()).isZero();
        Run rejected = ctl.run("cluster", "up", "--restore", backup);
        assertThat(rejected.exitCode()).as(rejected.toString()).isEqualTo(1);
        assertThat(rejected.err()).contains("has data; restore to another --dir");
        assertThat(ctl.run("cluster", "down", "--delete-data").exitCode()).isZero();
        Run restored = ctl.run(
                "cluster", "up", "--port-offset", Integer.toString(PORT_OFFSET), "--restore", backup, "-o", "json");
        assertThat(restored.exitCode()).as(restored.toString()).isZero();
        assertThat(discoverIds("payments")).containsExactly("p1");
        Run status = ctl.run("status", "-o", "json");
        assertThat(status.json().get("nodes")).allSatisfy(node -> {
            assertThat(node.get("cluster").asText()).startsWith("local-");
            assertThat(node.get("revision").asLong())
                    .isGreaterThan(1_000_000_000L)
                    .isGreaterThan(saved.json().get("revision").asLong());
        });
    }

    private List<String> discoverIds(String service) throws Exception {
        Run run = ctl.run("discover", service, "-o", "json");
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run.json().get("instances").findValuesAsText("instance_id");
    }

    private long pid(String node) throws IOException {
        return ctl.process(node).pid();
    }
}
