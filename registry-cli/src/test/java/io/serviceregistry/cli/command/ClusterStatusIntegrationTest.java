package io.serviceregistry.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.serviceregistry.cli.local.ClusterPlan;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.StateFolder;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.client.testkit.ScriptedNode;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterStatusIntegrationTest {

    /** Delays responses to simulate a busy machine. */
    private static final Executor SLOWLY = CompletableFuture.delayedExecutor(1_500, TimeUnit.MILLISECONDS);

    @TempDir
    private Path directory;

    private final RecordingTerminal terminal = new RecordingTerminal();

    @Test
    void aNodeIsHealthyWhenItAnswersWithinTheTimeout() {
        try (ScriptedNode node = new ScriptedNode("n1")) {
            node.members(node);
            node.script(request -> CompletableFuture.supplyAsync(() -> node.obey(request), SLOWLY)
                    .join());
            run("cluster", "status", "--address", node.address(), "--timeout", "60s", "-o", "json");
            assertThat(terminal.out()).contains("\"role\":\"leader\"").contains("\"healthy\":true");
        }
    }

    @Test
    void nodesThatWereStartedInAnotherWayAtThePortsOfAStoppedClusterAreAsked() {
        try (ScriptedNode node = new ScriptedNode("n1")) {
            node.members(node);
            int port = Integer.parseInt(node.address().replaceAll(".*:", ""));
            ClusterPlan samePorts = new ClusterPlan(3, port - 7401);
            LocalCluster.findOrCreate(new StateFolder(directory), samePorts, new ManualClock());
            run("cluster", "status", "--dir", directory.toString(), "--address", "127.0.0.1:" + port);
            assertThat(terminal.out()).contains("leader").doesNotContain("stopped");
        }
    }

    @Test
    void itWaitsUntilAllIsWell() {
        try (ScriptedNode node = new ScriptedNode("n1")) {
            AtomicInteger asked = new AtomicInteger();
            node.members(node);
            node.script(request -> {
                if (asked.incrementAndGet() < 5) {
                    return Status.FAILED_PRECONDITION.asRuntimeException(); // a status that the client does not retry
                }
                return node.obey(request);
            });
            run("cluster", "status", "--wait=5s", "--address", node.address(), "--timeout", "60s", "-o", "json");
            assertThat(terminal.out()).contains("\"role\":\"leader\"").contains("\"healthy\":true");
        }
    }

    private void run(String... args) {
        Surroundings surroundings = new Surroundings(
                Map.of(), null, "bin/registryctl", Path.of("/"), terminal.terminal(), new ManualClock());
        RegistryCtl.commandLine(surroundings).execute(args);
    }
}
