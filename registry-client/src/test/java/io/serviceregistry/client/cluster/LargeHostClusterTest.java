package io.serviceregistry.client.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the number of threads on a host with 192 processors. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "counts threads in /proc")
@LongForm
class LargeHostClusterTest {
    private static final int MAX_THREADS = 200;
    private static final String OK = "HTTP/1.1 200";

    /** Starts nodes with the launcher. The JVM starts all of its collector and compiler threads at once, as it would under load. */
    private static final class LargeHost implements NodeEnvironment {
        @Override
        public String host(String nodeId) {
            return LOOPBACK.host(nodeId);
        }

        @Override
        public List<String> command(String nodeId, List<String> command) {
            return List.of(
                    "env",
                    "JAVA_HOME=" + System.getProperty("java.home"),
                    "JDK_JAVA_OPTIONS=-Xmx256m -XX:TieredStopAtLevel=1 -XX:ActiveProcessorCount=192"
                            + " -XX:-UseDynamicNumberOfGCThreads -XX:-UseDynamicNumberOfCompilerThreads",
                    Path.of("../registry-node/bin/registry-node")
                            .toAbsolutePath()
                            .toString(),
                    "--config",
                    command.get(command.indexOf("--config") + 1));
        }
    }

    @Test
    void noNodeHasMoreThan200Threads(@TempDir Path directory) throws IOException {
        try (NodeProcesses nodes = NodeProcesses.planned(3, directory, new LargeHost())
                        .withHttp(3)
                        .startAndAwait();
                ClusterObserver observer = new ClusterObserver(nodes)) {
            observer.awaitReady();
            // Each connection gets the next event loop, and each task starts a thread until its pool is full.
            for (int i = 0; i < MAX_THREADS / 2; i++) {
                try (RegistryClient client = RegistryClient.builder()
                        .addresses(nodes.address("n1"))
                        .learnMembers(false)
                        .build()) {
                    client.register(InstanceSpec.of("service-" + i, "a", "http://127.0.0.1:8001"));
                }
                assertThat(lookUpOnNewConnection(nodes.member("n1").http(), "service-" + i))
                        .isEqualTo(OK);
            }

            assertThat(nodes.processes())
                    .extracting(node -> new File("/proc/" + node.pid() + "/task").list().length)
                    .allSatisfy(threads -> assertThat(threads).isLessThanOrEqualTo(MAX_THREADS));
        }
    }

    private static String lookUpOnNewConnection(String address, String service) throws IOException {
        URI node = URI.create("http://" + address);
        String request =
                "GET /v1/namespaces/default/services/%s/instances HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n"
                        .formatted(service, address);
        try (Socket socket = new Socket(node.getHost(), node.getPort())) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readNBytes(OK.length()), StandardCharsets.UTF_8);
        }
    }
}
