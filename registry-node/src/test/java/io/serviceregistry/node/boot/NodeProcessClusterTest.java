package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import io.serviceregistry.testkit.DisposableCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests behavior that only a node process started by its launcher script has, such as JVM-wide settings and file permissions. */
@EnabledOnOs(OS.LINUX)
@SuppressWarnings("NullAway.Init") // initialized in @BeforeAll
class NodeProcessClusterTest {
    @TempDir
    private static Path directory;

    private static InProcessCluster plan;
    private static NodeProcessRunner command;
    private static TlsTestClient member;
    private static Process node;

    @BeforeAll
    static void start() throws Exception {
        TestCertificateAuthority authority = new TestCertificateAuthority();
        member = new TlsTestClient(authority.node("test", "n2"), authority);
        plan = new InProcessCluster(directory.resolve("data"), "test");
        Path config = Files.writeString(
                directory.resolve("node.yaml"),
                plan.yaml("n1")
                        + NodeTlsFiles.issued(directory, authority, "test", "n1")
                                .section(NodeTlsMode.ACCEPT));
        command = new NodeProcessRunner(directory);
        ProcessBuilder script = new ProcessBuilder("bin/registry-node", "--config", config.toString());
        script.environment().putAll(DisposableCluster.environment(""));
        script.environment().put("JAVA_HOME", System.getProperty("java.home"));
        script.environment().put("JDK_JAVA_OPTIONS", "-Xmx256m -XX:TieredStopAtLevel=1");
        node = script.redirectErrorStream(true)
                .redirectOutput(command.output().toFile())
                .start();
        command.awaitListening(node);
    }

    @AfterAll
    static void stop() throws Exception {
        node.destroyForcibly().waitFor();
    }

    @ParameterizedTest
    @EnumSource
    void tlsRenegotiationClosesTheConnection(PortType port) throws Exception {
        SSLSocket socket = member.dial(plan.port("n1", port), "TLSv1.2");
        try (RawConnection connection = new RawConnection(socket).handshake()) {
            assertThatThrownBy(() -> {
                        socket.startHandshake();
                        connection.next(RawConnection.PING);
                    })
                    .hasMessageContaining("handshake_failure");
        }
        assertThat(member.isAccepted(plan.port("n1", port), "TLSv1.2")).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void rejectsCiphersWithoutForwardSecrecyOrAead(PortType port) throws Exception {
        try (SSLSocket socket = member.dial(plan.port("n1", port), "TLSv1.2")) {
            socket.setEnabledCipherSuites(Stream.of(socket.getSupportedCipherSuites())
                    .filter(suite -> suite.contains("_CBC_") || suite.startsWith("TLS_RSA_"))
                    .toArray(String[]::new));

            assertThatThrownBy(socket::startHandshake).hasMessageContaining("handshake_failure");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aClientMayCancelAllItsCallsAtOnce(PortType port) throws Exception {
        try (RawConnection connection = new RawConnection(plan.port("n1", port)).handshake()) {
            for (int i = 1; i <= 3_200; i++) {
                connection.send(
                        RawConnection.RESET, connection.openStream(NodeWithLowLimits.path(port)), RawConnection.CANCEL);
                if (i % 800 == 0) {
                    connection.ping();
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void malformedRequestsDoNotFloodTheLog(PortType port) throws Exception {
        int number = plan.port("n1", port);
        int before = Files.readAllLines(command.output()).size();
        for (int i = 0; i < 10; i++) {
            try (RawConnection frames = new RawConnection(number).handshake();
                    RawConnection text = new RawConnection(number)) {
                frames.send(RawConnection.RESET, frames.openStream(NodeWithLowLimits.path(port)), RawConnection.CANCEL);
                frames.send(
                        RawConnection.WINDOW_UPDATE,
                        frames.openStream(NodeWithLowLimits.path(port)),
                        Integer.MAX_VALUE);
                frames.openStream(NodeWithLowLimits.path(port));
                frames.send(RawConnection.WINDOW_UPDATE, 0, 0);
                frames.awaitClose();
                text.sendText("no protocol that anybody knows\r\n\r\n");
            }
            assertThatThrownBy(() ->
                            NodeWithLowLimits.call(number, NodeWithLowLimits.path(port), new byte[] {-1}, "identity"))
                    .isInstanceOf(RuntimeException.class);
        }

        assertThat(Files.readAllLines(command.output()).stream().skip(before))
                .filteredOn(line -> !line.contains(" INFO "))
                .hasSizeLessThan(5);
    }

    @Test
    void dataFilesAreAccessibleOnlyToTheirOwner() {
        // Retries, because the node may rename files during the walk.
        await().ignoreExceptions().untilAsserted(() -> {
            try (Stream<Path> data = Files.walk(directory.resolve("data/n1"))) {
                assertThat(data)
                        .anyMatch(file -> file.toString().contains("log_inprogress"))
                        .allSatisfy(
                                file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                                        .endsWith("------"));
            }
        });
    }
}
