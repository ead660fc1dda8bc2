package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.datadir.DataDirectory;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.testkit.ManualClock;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how {@code --check} compares a configuration with the machine. */
class MachineAndListenerCheckTest {

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    private Path directory;

    private List<Integer> ports = List.of();

    @BeforeEach
    void findPorts() throws Exception {
        ports = FreePorts.find(5);
    }

    @Test
    void onlyTheApisOnHttpMayShareAPort() throws Exception {
        listeners(api("consul", 3) + api("eureka", 3)).requireDistinct();
        listeners(api("consul", 4) + api("eureka", 4)).requireDistinct();
        assertThatThrownBy(listeners(api("dns", 3))::requireDistinct).hasMessageContainingAll("dns.port", ".http");
        assertThatThrownBy(listeners(api("consul", 2))::requireDistinct)
                .hasMessageContainingAll("consul.port", ".raft");
        assertThatThrownBy(listeners(api("consul", 4) + api("dns", 4))::requireDistinct)
                .hasMessageContainingAll("consul.port", "dns.port");
    }

    @Test
    void aHostOfAnotherMachineIsAWarning() throws Exception {
        ListenerCheck check = listeners("");
        assertThat(check.findForeignHost()).isEmpty();
        ListenerSettings peer = check.listeners().get(0);
        ListenerSettings unknown = new ListenerSettings(
                peer.key(), InetSocketAddress.createUnresolved("typo", 1), peer.tls(), peer.quota());
        assertThat(new ListenerCheck(check.config(), List.of(unknown))
                        .findForeignHost()
                        .orElseThrow())
                .contains(".peer: typo", "this machine");
    }

    @Test
    @SuppressWarnings("try") // the ports are occupied but never referenced
    void busyPortsAreWarningsUnlessTheNodeIsRunning() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        List<String> notes = new ArrayList<>();
        DataDirectory.open(directory.resolve("data"), "test", "n1").close();
        try (DatagramSocket dns = new DatagramSocket(ports.get(4), loopback)) {
            listeners(api("dns", 4)).reportUnavailable(warnings::add, notes::add);
            try (ServerSocket peer = new ServerSocket(ports.get(1), 1, loopback)) {
                listeners(api("dns", 4)).reportUnavailable(warnings::add, notes::add);
            }
        }
        assertThat(warnings).singleElement().asString().contains("dns.port", "is in use");
        assertThat(notes).singleElement().asString().contains("seems to be running");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            backup: {dir: ~/file/backups}        | cannot be written
            backup: {dir: ~/dangling}            | cannot be written
            backup: {dir: ~/link/backups}        | inside node.data-dir
            watch: {history-size: 1GB}           | the heap has 256 MiB
            """)
    void warnsOfASettingThatCannotWork(String settings, String warning) throws Exception {
        Files.createFile(directory.resolve("file"));
        Files.createSymbolicLink(directory.resolve("dangling"), directory.resolve("unmounted"));
        Files.createSymbolicLink(directory.resolve("link"), Files.createDirectory(directory.resolve("data")));
        new MachineCheck(config("backup: {dir: ~/new/backups}"), 256 << 20, warnings::add).run();
        assertThat(warnings).noneMatch(line -> line.contains(warning));
        assertThat(directory.resolve("new")).doesNotExist();

        new MachineCheck(config(settings), 256 << 20, warnings::add).run();
        assertThat(warnings).anyMatch(line -> line.contains(warning));
    }

    private String api(String name, int portIndex) {
        return name + ": {enabled: true, port: " + ports.get(portIndex) + "}\n";
    }

    private ListenerCheck listeners(String settings) throws Exception {
        NodeConfig config = config(settings);
        return ListenerCheck.of(config, new NodeTls(config, new ManualClock()));
    }

    private NodeConfig config(String settings) {
        String addresses =
                ports.stream().limit(4).map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        String yaml = "cluster: {id: test}\nnode: {id: n1, data-dir: ~/data}\n" + settings;
        return NodeConfigLoader.parse(
                yaml.replace("~", directory.toString()), Map.of("REGISTRY_CLUSTER_MEMBERS", "n1=" + addresses));
    }
}
