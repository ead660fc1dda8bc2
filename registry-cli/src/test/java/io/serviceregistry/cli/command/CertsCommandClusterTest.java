package io.serviceregistry.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.cli.certs.CaBundle;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.Node;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the restore drill and the CA rotation of the manual. */
@Timeout(180)
class CertsCommandClusterTest {
    @TempDir
    private Path folder;

    @BeforeEach
    void createCa() {
        run(0, "certs init ~/certs --cluster prod n1=127.0.0.1");
        run(0, "certs client ~/certs pay");
    }

    @Test
    void aDrillLeavesTheProductionCertificatesUnchanged() throws IOException {
        String before = Files.readString(folder.resolve("certs/n1/node.pem"));

        assertThat(run(2, "certs renew ~/certs --cluster drill")).contains("--out", "--force");
        run(2, "certs renew ~/certs --cluster drill --out ~/certs/.");
        assertThat(run(0, "certs renew ~/certs --cluster drill --out ~/copy -o json"))
                .contains("\"cluster\":\"drill\"");
        assertThat(folder.resolve("copy/pay")).doesNotExist();

        assertThat(folder.resolve("certs/n1/node.pem")).hasContent(before);
        assertThat(folder.resolve("copy/ca.key")).doesNotExist();
        assertThat(run(0, "certs renew ~/certs -o json")).contains("\"cluster\":\"prod\"");
        run(0, "certs renew ~/certs --cluster next --force");
        assertThat(run(0, "certs renew ~/certs -o json")).contains("\"cluster\":\"next\"");
    }

    @Test
    void rotationStepsRunOnlyInOrderAndRetainOtherRoots() throws IOException {
        run(0, "certs init ~/other --cluster other n1=127.0.0.1");
        Path roots = folder.resolve("certs/n1/ca.pem");
        String other = Files.readString(folder.resolve("other/ca.pem"));
        Files.writeString(roots, other + Files.readString(roots));

        assertThat(run(1, "certs rotate-ca ~/certs switch")).contains("prepare");
        run(0, "certs rotate-ca ~/certs prepare");
        run(0, "certs rotate-ca ~/certs prepare");
        assertThat(run(1, "certs rotate-ca ~/certs finish")).contains("switch");
        run(0, "certs rotate-ca ~/certs switch");
        run(0, "certs rotate-ca ~/certs switch");
        assertThat(run(1, "certs rotate-ca ~/certs prepare")).contains("finish");
        run(0, "certs rotate-ca ~/certs finish");

        assertThat(roots).hasContent(other + Files.readString(folder.resolve("certs/ca.pem")));
        assertThat(CaBundle.read(roots).certificates()).hasSize(2);
    }

    @Test
    void aRunningNodeServesClientsThatAreOneStepBehindAndFinallyRejectsTheOldCa() throws Exception {
        List<Integer> ports = FreePorts.find(3);
        String yaml = """
            cluster:
              id: prod
              members: [{id: n1, grpc: "127.0.0.1:%d", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d"}]
            node: {id: n1, data-dir: "~/data"}
            tls: {mode: required, cert: "~/certs/n1/node.pem", key: "~/certs/n1/node.key", ca: "~/certs/n1/ca.pem", reload-every: 1s}
            """.formatted(ports.get(0), ports.get(1), ports.get(2));
        Node node =
                Node.start(NodeConfigs.disposable(yaml.replace("~", folder.toString())), new RecordingFaultHandler());
        try {
            int port = ports.get(0);
            for (String step : List.of("prepare", "switch", "finish")) {
                run(0, "certs renew ~/certs --out ~/before-" + step);
                run(0, "certs rotate-ca ~/certs " + step);
                awaitAccepted(port, "certs", true);
                // These rejections show that the node has reloaded its files.
                awaitAccepted(port, "before-prepare", step.equals("prepare"));
                if (step.equals("finish")) {
                    awaitAccepted(port, "before-switch", false);
                }
                awaitAccepted(port, "before-" + step, true);
            }
        } finally {
            assertThat(node.stop()).isEmpty();
        }
    }

    private void awaitAccepted(int port, String certs, boolean accepted) {
        String files = " --ca @/ca.pem --cert @/client.pem --key @/client.key".replace("@", "~/" + certs + "/pay");
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            RecordingTerminal terminal = new RecordingTerminal();
            execute("whoami --timeout 1s --address 127.0.0.1:" + port + files, terminal);
            assertThat(terminal.out().contains("spiffe://prod/workload/pay"))
                    .as("%s: %s", certs, terminal.err())
                    .isEqualTo(accepted);
        });
    }

    private String run(int exitCode, String line) {
        RecordingTerminal terminal = new RecordingTerminal();
        assertThat(execute(line, terminal)).as("%s: %s", line, terminal.err()).isEqualTo(exitCode);
        return terminal.out() + terminal.err();
    }

    private int execute(String line, RecordingTerminal terminal) {
        String[] args = Stream.of(line.split(" "))
                .map(word -> word.replace("~", folder.toString()))
                .toArray(String[]::new);
        var context =
                new ProcessContext(Map.of(), null, "registryctl", folder, terminal.terminal(), new SystemCliClock());
        return RegistryCtl.commandLine(context, args).execute(args);
    }
}
