package io.serviceregistry.cli.agent.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.serviceregistry.cli.agent.check.AgentCheckRunner;
import io.serviceregistry.cli.agent.consul.config.AgentServiceDefinition;
import io.serviceregistry.cli.agent.consul.config.ConsulFields;
import io.serviceregistry.cli.agent.consul.upstream.AgentIdentity;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.internal.port.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsulAgentStateFileTest {
    private static final int PORT = 8500;
    private static final ObjectMapper JSON = new ObjectMapper();
    /** A file that an agent of release 1.3.0 has written, with every kind of check. */
    private static final Path RELEASED = Path.of("src/test/resources/released/1.3.0/consul-node-h1.json");

    private static final Instant RELEASED_SAVED_AT = Instant.ofEpochMilli(1_799_168_112_446L);

    private final ManualClock clock = new ManualClock();
    private final List<String> log = new ArrayList<>();
    private final RegistryClient client = RegistryClient.builder()
            .addresses("127.0.0.1:" + FreePorts.find(1).get(0))
            .build();
    private final AgentCheckRunner checks = new AgentCheckRunner(client, log::add);
    private final EventLoop loop = new DefaultEventLoop();
    private final ConsulUpstream upstream = new ConsulUpstream(loop, clock, new AgentIdentity(null, null, null), "h1");

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        checks.close();
        client.close();
        var unused = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Test
    void theStateOfTheLargestAgentReturnsWhole() throws IOException {
        LocalConsulState state = emptyState();
        for (int index = 0; index < LocalConsulState.MAX_ENTRIES; index++) {
            add(state, "s" + index, "n".repeat(index == 0 ? 65_000 : 10)); // a registration has up to 64 KiB
        }
        state.setNodeMaintenance("");

        save("h1", PORT, state);

        assertThat(describe(restore("h1", PORT))).isEqualTo(describe(state));
        assertThat(log).isEmpty();
    }

    @Test
    void aWriteThatWasCutShortLeavesThePreviousStateAndNoFileBehind() throws IOException {
        save("h1", PORT, stateWith("web"));
        Path unfinished = Files.writeString(folder.resolve(".consul-node-h1.json.unfinished"), "{\"consul_ag");

        LocalConsulState restored = restore("h1", PORT);
        save("h1", PORT, restored);

        assertThat(describe(restored)).isEqualTo(describe(stateWith("web")));
        assertThat(unfinished).doesNotExist();
    }

    @Test
    void aFileThatWasCutShortIsSetAside() throws IOException {
        save("h1", PORT, stateWith("web"));
        byte[] whole = Files.readAllBytes(folder.resolve("consul-node-h1.json"));

        for (int length = 0; length < whole.length; length++) {
            byte[] part = Arrays.copyOf(whole, length);
            Files.write(folder.resolve("consul-node-h1.json"), part);

            assertThat(restore("h1", PORT).services()).isEmpty();
            assertThat(folder.resolve("consul-node-h1.json.damaged")).hasBinaryContent(part);
        }
        assertThat(log).hasSize(whole.length).allMatch(line -> line.contains("empty or damaged"));
    }

    @Test
    void anInvalidCheckCostsOnlyItsService() throws IOException {
        LocalConsulState state = stateWith("web");
        add(state, "broken", "");
        save("h1", PORT, state);
        Path file = folder.resolve("consul-node-h1.json");
        Files.writeString(file, Files.readString(file).replaceFirst("(.*)1h", "$1soon"));

        assertThat(describe(restore("h1", PORT))).isEqualTo(describe(stateWith("web")));
        assertThat(log).singleElement().asString().contains("service:broken");
    }

    @ParameterizedTest
    @CsvSource({"h1", "renamed"})
    void aFileOfThePreviousReleaseOpensWhole(String node) throws IOException {
        // The restored checks start to run, so they get a port of this test.
        String released = Files.readString(RELEASED)
                .replace("127.0.0.1:1", "127.0.0.1:" + FreePorts.find(1).get(0));
        Files.writeString(folder.resolve("consul-node-h1.json"), released);
        clock.sleep(Duration.between(clock.now(), RELEASED_SAVED_AT));

        save(node, PORT, restore(node, PORT));

        JsonNode saved =
                JSON.readTree(folder.resolve("consul-node-" + node + ".json").toFile());
        assertThat(saved.properties()).containsAll(JSON.readTree(released).properties());
        assertThat(log).isEmpty();
    }

    @Test
    void aRenamedHostMovesItsFile() throws IOException {
        save("before", PORT, stateWith("web"));

        save("after", PORT, restore("after", PORT));

        assertThat(describe(restore("after", PORT))).isEqualTo(describe(stateWith("web")));
        assertThat(folder).isDirectoryNotContaining("glob:**/consul-node-before.*");
    }

    @Test
    void agentsThatShareTheFolderKeepTheirOwnFiles() throws IOException {
        save("a", PORT, stateWith("web"));
        assertThat(restore("b", PORT + 1).services()).isEmpty();

        try (var running = new ConsulAgentStateFile(folder, "a", clock)) {
            assertThat(running.open(PORT)).isEmpty();

            assertThat(restore("c", PORT).services()).isEmpty();
            assertThatIOException().isThrownBy(() -> restore("a", PORT + 1)).withMessageContaining("another agent");
        }
    }

    @ParameterizedTest
    @CsvSource({"boot-1, 10.0.0.2, true", "boot-2, 10.0.0.1, true", "boot-2, 10.0.0.2, false"})
    void theNodeIdSurvivesANewAddressOrARebootButNotCloning(String boot, String address, boolean kept) {
        ConsulNodeId saved = ConsulNodeId.NONE.at("boot-1", "10.0.0.1", folder);

        assertThat(saved.at(boot, address, folder).id().equals(saved.id())).isEqualTo(kept);
    }

    @Test
    void theNodeIdIsSaved() throws IOException {
        var first = new ConsulAgentStateFile(folder, "h1", clock);
        assertThat(first.updateNodeId("10.0.0.1")).isTrue();
        first.save(emptyState());

        var second = new ConsulAgentStateFile(folder, "h1", clock);
        second.restore(emptyState(), false, log::add);

        assertThat(second.nodeId()).isNotEmpty().isEqualTo(first.nodeId());
    }

    private void save(String node, int port, LocalConsulState state) throws IOException {
        try (var file = new ConsulAgentStateFile(folder, node, clock)) {
            var unused = file.open(port);
            file.save(state);
        }
    }

    private LocalConsulState restore(String node, int port) throws IOException {
        LocalConsulState state = emptyState();
        try (var file = new ConsulAgentStateFile(folder, node, clock)) {
            var unused = file.open(port);
            file.restore(state, true, log::add);
        }
        return state;
    }

    private LocalConsulState emptyState() {
        return new LocalConsulState(checks, upstream, "h1", clock);
    }

    private LocalConsulState stateWith(String service) {
        LocalConsulState state = emptyState();
        add(state, service, "");
        return state;
    }

    private static void add(LocalConsulState state, String name, String notes) {
        String json = "{'Name':'%s','Port':80,'Tags':['a'],'Meta':{'k':'v'},'Check':{'TTL':'1h','Notes':'%s'}}";
        AgentServiceDefinition service = AgentServiceDefinition.read(
                ConsulFields.ofRequest(json.formatted(name, notes).replace('\'', '"')));
        ConsulCredential owner = ConsulCredential.ofCaller("token-of-" + name);
        state.put(new LocalConsulService(service.json(), owner, false, "upgrade"));
        LocalConsulCheck check = state.prepare(service.checks().get(0), owner, false);
        check.report(new LocalConsulCheck.Result(CheckStatus.WARNING, "slow"), owner);
        state.put(check);
    }

    private static List<List<?>> describe(LocalConsulState state) {
        return Stream.<Stream<List<?>>>of(
                        Stream.of(List.of("maintenance: " + state.nodeMaintenance())),
                        state.services().stream().map(List::of),
                        state.checks().stream()
                                .map(check -> List.of(
                                        check.definition.id(),
                                        check.definition.notes(),
                                        check.owner,
                                        check.result(),
                                        check.timeLeft())))
                .flatMap(each -> each)
                .toList();
    }
}
