package io.serviceregistry.cli.agent;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.testkit.StubConsul;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.Node;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests an agent that starts while the bridge still copies the services of its host from Consul. */
@LongForm
@Timeout(240)
@EnabledOnOs(OS.LINUX)
class ConsulAgentTakeoverClusterTest {
    @AutoClose
    private final StubConsul consul = new StubConsul();

    private final List<Integer> ports = FreePorts.find(4);

    @TempDir
    private Path folder;

    private Node node;
    private AgentProcess agent;

    ConsulAgentTakeoverClusterTest() throws IOException {}

    @AfterEach
    void stop() {
        if (agent != null) {
            agent.process.descendants().forEach(ProcessHandle::destroyForcibly);
            agent.process.destroyForcibly().onExit().join();
        }
        assertThat(node.stop()).isEmpty();
    }

    @Test
    void aCopyStaysHealthyUntilTheChecksOfItsServiceAndItsNodeHaveResults() throws Exception {
        consul.setEntries(
                "{'Node':{'Node':'h1','Address':'192.0.2.7'},'Service':{'Service':'web','ID':'web','Port':80}}");
        startNode();
        eventually().untilAsserted(() -> assertThat(get("service/web?passing")).contains("Copied from Consul"));

        // The agent registers its services in order, so "x-last" shows that it has considered "web".
        Files.writeString(
                folder.resolve("h1.hcl"), """
            node_name = "h1"
            enable_local_script_checks = true
            check { name = "disk", %s }
            service { name = "web", port = 80, check { %s } }
            service { name = "x-last" }
            """.formatted(passesOnceFileExists("disk"), passesOnceFileExists("web")));
        agent = new AgentProcess(
                folder.resolve("agent"),
                List.of(
                        "--address=127.0.0.1:" + ports.get(0),
                        "--consul-config=../h1.hcl",
                        "--consul-port=0",
                        "--consul-data-dir=data"));
        eventually().untilAsserted(() -> assertThat(get("service/x-last")).contains("h1"));
        assertThat(get("service/web?passing")).contains("Copied from Consul");

        Files.createFile(folder.resolve("agent/web"));
        eventually()
                .untilAsserted(() -> assertThat(agent.call("GET /v1/agent/checks", "Host: localhost", ""))
                        .contains("web is up"));
        // A write returns after a sync.
        assertThat(agent.call("PUT /v1/agent/service/register", "Host: localhost", "{'Name':'other'}"))
                .startsWith("200");
        assertThat(get("service/web?passing")).contains("Copied from Consul");

        Files.createFile(folder.resolve("agent/disk"));
        agent.awaitLog("Took over service web from Consul");
        assertThat(get("service/web?passing")).contains("disk is up").doesNotContain("Copied from Consul");
    }

    private static String passesOnceFileExists(String name) {
        return "args = [\"sh\", \"-c\", \"until [ -e %s ]; do sleep 0.1; done; echo %s is up\"], interval = \"1s\", timeout = \"4m\""
                .formatted(name, name);
    }

    private void startNode() throws Exception {
        String yaml = """
            cluster:
              id: test
              members: [{id: n1, grpc: "127.0.0.1:%d", http: "127.0.0.1:%d", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d"}]
            node: {id: n1, data-dir: "%s"}
            consul: {enabled: true, bridge: "%s"}
            """.formatted(
                        ports.get(0), ports.get(1), ports.get(2), ports.get(3), folder.resolve("data"), consul.url());
        node = Node.start(NodeConfigs.disposable(yaml), new RecordingFaultHandler());
    }

    private String get(String path) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + ports.get(1) + "/v1/health/" + path);
        try (InputStream in = uri.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
