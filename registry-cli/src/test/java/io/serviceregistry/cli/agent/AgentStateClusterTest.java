package io.serviceregistry.cli.agent;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.cli.testkit.SmallDisks;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.Node;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import io.serviceregistry.testkit.SmallDisk;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests agent processes whose host has a twin, a new name or a full disk, against one real node. */
@Timeout(240)
@EnabledOnOs(OS.LINUX)
class AgentStateClusterTest {
    private static List<String> addresses;
    private static Node node;
    private static RegistryClient client;

    @TempDir
    private Path folder;

    private final List<AgentProcess> agents = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        addresses = FreePorts.find(4).stream().map(port -> "127.0.0.1:" + port).toList();
        String yaml = """
            cluster: {id: test, members: [{id: n1, grpc: '%s', http: '%s', peer: '%s', raft: '%s'}]}
            node: {id: n1, data-dir: "%s"}
            consul: {enabled: true}
            """.formatted(
                        addresses.get(0), addresses.get(1), addresses.get(2), addresses.get(3), data.resolve("n1"));
        node = Node.start(NodeConfigs.disposable(yaml), new RecordingFaultHandler());
        client = RegistryClient.builder()
                .addresses(addresses.get(0))
                .callDeadline(Duration.ofMinutes(1))
                .build();
    }

    @AfterEach
    void stopAgents() {
        agents.forEach(AgentStateClusterTest::kill);
    }

    @AfterAll
    static void stop() {
        client.close();
        node.stop();
    }

    @Test
    void aSecondAgentWithTheSameNameWaitsUntilTheFirstHasFailed() throws Exception {
        AgentProcess first = consulAgent("twin", "a", "--consul-advertise=192.0.2.1");
        register(first, "{'Name': 'orders'}");
        awaitHosts("orders", "twin 192.0.2.1");

        AgentProcess second = consulAgent("twin", "b", "--consul-advertise=192.0.2.2");
        register(second, "{'Name': 'billing'}");
        second.awaitLog("another agent, at 192.0.2.1");
        second.process.destroy();
        second.process.waitFor();
        awaitHosts("orders", "twin 192.0.2.1");
        awaitHosts("billing");

        consulAgent("twin", "b", "--consul-advertise=192.0.2.2").awaitLog("another agent");
        kill(first);
        awaitHosts("billing", "twin 192.0.2.2");
        awaitHosts("orders");
    }

    @Test
    void aRenamedHostKeepsItsServicesAndRemovesItsFormerNode() throws Exception {
        AgentProcess before = consulAgent("before", "data", "--consul-ttl=3s");
        register(before, "{'Name': 'kept'}");
        awaitHosts("kept", "before 127.0.0.1");
        kill(before);

        consulAgent("after", "data", "--consul-ttl=3s");

        awaitHosts("kept", "after 127.0.0.1");
    }

    @Test
    void aConsulAgentReplacesACheckResultThatWasSetByHand() throws Exception {
        register(consulAgent("db", "data", "--consul-ttl=3s"), "{'Name': 'standby', 'Check': {'TTL': '1h'}}");
        InstanceKey key = InstanceKey.of("standby", "db/standby");
        Instance standby = eventually().until(() -> client.getInstance(key).instance(), found -> !found.healthy());

        for (var check : standby.spec().checks()) {
            client.reportCheck(key, 0, check.name(), CheckStatus.PASSING, "");
        }

        eventually().until(() -> !client.getInstance(key).instance().healthy());
    }

    @Test
    void aConsulAgentStartsOnAFullDiskAndSavesOnceThereIsSpace() throws Exception {
        try (SmallDisk disk = SmallDisks.mountOrSkip(folder.resolve("disk"))) {
            AgentProcess agent = consulAgent("full", "disk/data");
            register(agent, "{'Name': 'stays'}");
            register(agent, "{'Name': 'retired'}");
            kill(agent);
            disk.fill();

            agent = consulAgent("full", "disk/data");
            assertThat(agent.call("PUT /v1/agent/service/deregister/retired", "Host: localhost", ""))
                    .contains("The change is in effect, but cannot be saved");
            agent.awaitLog("Cannot write");
            disk.empty();

            eventually()
                    .untilAsserted(() -> assertThat(folder.resolve("disk/data/consul-node-full.json"))
                            .content()
                            .contains("stays")
                            .doesNotContain("retired"));
        }
    }

    @Test
    void aRestartWaitsForSpaceToSaveTheState() throws Exception {
        try (SmallDisk disk = SmallDisks.mountOrSkip(folder.resolve("disk"))) {
            disk.fill();
            AgentProcess agent = agent("--config=.", "--api-port=0", "--state-file=../disk/state");
            assertThat(agent.call("PUT /v1/instances/jobs/1", "{}")).startsWith("202");

            TestProcesses.signal("USR1", agent.process);
            agent.awaitLog("cannot write --state-file");
            disk.empty();

            assertThat(agent.process.waitFor()).isZero();
            assertThat(folder.resolve("disk/state")).content().contains("jobs");
        }
    }

    private AgentProcess consulAgent(String name, String data, String... more) throws IOException {
        List<String> options = new ArrayList<>(List.of(more));
        options.addAll(
                List.of("--config=.", "--consul-port=0", "--consul-node=" + name, "--consul-data-dir=../" + data));
        return agent(options.toArray(String[]::new));
    }

    private AgentProcess agent(String... more) throws IOException {
        List<String> options = new ArrayList<>(List.of(more));
        options.add("--address=" + addresses.get(0));
        AgentProcess agent = new AgentProcess(folder.resolve("agent-" + agents.size()), options);
        agents.add(agent);
        return agent;
    }

    private static void kill(AgentProcess agent) {
        agent.process.destroyForcibly().onExit().join();
    }

    private static void register(AgentProcess agent, String service) throws IOException {
        assertThat(agent.call("PUT /v1/agent/service/register", "Host: localhost", service))
                .startsWith("200");
    }

    /** Waits until the catalog lists a service on exactly these nodes, each given by its name and address. */
    private static void awaitHosts(String service, String... expected) {
        URI uri = URI.create("http://" + addresses.get(1) + "/v1/catalog/service/" + service);
        eventually().untilAsserted(() -> {
            try (InputStream response = uri.toURL().openStream()) {
                JsonNode entries = new ObjectMapper().readTree(response);
                assertThat(entries.valueStream()
                                .map(entry -> entry.path("Node").asText()
                                        + ' '
                                        + entry.path("Address").asText()))
                        .containsExactly(expected);
            }
        });
    }
}
