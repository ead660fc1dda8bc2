package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.TcpProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a link to a remote cluster whose host name has two addresses, each of which is a TCP load balancer. */
@LongForm
class RemoteBehindOneNameClusterTest {
    @TempDir
    private Path directory;

    @Test
    void aLinkIsCreatedAndStaysCurrentWhileEitherAddressIsFrozen() throws IOException {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.2 west.test\n127.0.0.3 west.test\n");
        int port = FreePorts.find(1).get(0);
        try (NodeProcesses westNodes = start("west", NodeEnvironment.LOOPBACK);
                NodeProcesses eastNodes = start("east", new HostsFileEnvironment(hosts));
                TcpProxy first = balancer("127.0.0.2", port, westNodes);
                TcpProxy second = balancer("127.0.0.3", port, westNodes)) {
            RestNode west = awaitReady(westNodes);
            RestNode east = awaitReady(eastNodes);

            first.cut();
            east.ok("POST", "/v1/remotes", """
                    {"remote": {"name": "west", "addresses": ["west.test:%d"], "namespaces": ["default"]}}
                    """.formatted(port));
            assertIsMirrored("through-the-second", west, east);

            first.heal();
            second.cut();
            assertIsMirrored("through-the-first", west, east);
        }
    }

    private static void assertIsMirrored(String id, RestNode west, RestNode east) {
        west.register(id);
        RestNode.eventually(() -> assertThat(east.get("/v1/clusters/west/namespaces/default/services/orders/instances")
                        .findValuesAsText("instance_id"))
                .contains(id));
    }

    private NodeProcesses start(String name, NodeEnvironment environment) throws IOException {
        NodeProcesses nodes = NodeProcesses.planned(1, Files.createDirectory(directory.resolve(name)), environment)
                .withHttp(1);
        nodes.start();
        return nodes;
    }

    private static RestNode awaitReady(NodeProcesses nodes) {
        return new RestNode("http://" + nodes.member("n1").http()).awaitReady();
    }

    private static TcpProxy balancer(String host, int port, NodeProcesses nodes) {
        return new TcpProxy(
                new InetSocketAddress(host, port),
                new InetSocketAddress("127.0.0.1", nodes.member("n1").grpcPort()));
    }

    private record HostsFileEnvironment(Path hosts) implements NodeEnvironment {
        @Override
        public String host(String nodeId) {
            return LOOPBACK.host(nodeId);
        }

        @Override
        public List<String> command(String nodeId, List<String> command) {
            return Stream.concat(
                            Stream.of("env", "JAVA_TOOL_OPTIONS='-Djdk.net.hosts.file=" + hosts + "'"),
                            command.stream())
                    .toList();
        }
    }
}
