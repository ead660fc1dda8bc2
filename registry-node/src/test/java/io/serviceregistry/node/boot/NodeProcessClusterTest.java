package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.config.Port;
import io.serviceregistry.node.config.TlsMode;
import io.serviceregistry.node.testkit.Authority;
import io.serviceregistry.node.testkit.NodeFiles;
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

    private static NodesInOneJvm plan;
    private static NodeCommand command;
    private static Visitor member;
    private static Process node;

    @BeforeAll
    static void start() throws Exception {
        Authority authority = new Authority();
        member = new Visitor(authority.node("test", "n2"), authority);
        plan = new NodesInOneJvm(directory.resolve("data"), "test");
        Path config = Files.writeString(
                directory.resolve("node.yaml"),
                plan.yaml("n1")
                        + NodeFiles.issued(directory, authority, "test", "n1").section(TlsMode.ACCEPT));
        command = new NodeCommand(directory);
        ProcessBuilder script = new ProcessBuilder("bin/registry-node", "--config", config.toString());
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
    void aSecondHandshakeEndsTheConnection(Port port) throws Exception {
        SSLSocket socket = member.dial(plan.port("n1", port), "TLSv1.2");
        try (Wire wire = new Wire(socket).greet()) {
            assertThatThrownBy(() -> {
                        socket.startHandshake();
                        wire.next(Wire.PING);
                    })
                    .hasMessageContaining("handshake_failure");
        }
        assertThat(member.getsIn(plan.port("n1", port), "TLSv1.2")).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void ciphersWithoutForwardSecrecyOrAuthenticationAreRefused(Port port) throws Exception {
        try (SSLSocket socket = member.dial(plan.port("n1", port), "TLSv1.2")) {
            socket.setEnabledCipherSuites(Stream.of(socket.getSupportedCipherSuites())
                    .filter(suite -> suite.contains("_CBC_") || suite.startsWith("TLS_RSA_"))
                    .toArray(String[]::new));

            assertThatThrownBy(socket::startHandshake).hasMessageContaining("handshake_failure");
        }
    }

    @ParameterizedTest
    @EnumSource
    void allCallsOfAClientMayEndAtOnce(Port port) throws Exception {
        try (Wire wire = new Wire(plan.port("n1", port)).greet()) {
            for (int i = 1; i <= 3_200; i++) {
                wire.send(Wire.RESET, wire.begin(LimitedNode.path(port)), Wire.CANCEL);
                if (i % 800 == 0) {
                    wire.ping();
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void wrongCallersDoNotFillTheLog(Port port) throws Exception {
        int number = plan.port("n1", port);
        int before = Files.readAllLines(command.output()).size();
        for (int i = 0; i < 10; i++) {
            try (Wire frames = new Wire(number).greet();
                    Wire text = new Wire(number)) {
                frames.send(Wire.RESET, frames.begin(LimitedNode.path(port)), Wire.CANCEL);
                frames.send(Wire.WINDOW_UPDATE, frames.begin(LimitedNode.path(port)), Integer.MAX_VALUE);
                frames.begin(LimitedNode.path(port));
                frames.send(Wire.WINDOW_UPDATE, 0, 0);
                frames.awaitClose();
                text.text("no protocol that anybody knows\r\n\r\n");
            }
            assertThatThrownBy(() -> LimitedNode.call(number, LimitedNode.path(port), new byte[] {-1}, "identity"))
                    .isInstanceOf(RuntimeException.class);
        }

        assertThat(Files.readAllLines(command.output()).stream().skip(before))
                .filteredOn(line -> !line.contains(" INFO "))
                .hasSizeLessThan(5);
    }

    @Test
    void theDataIsForItsOwnerAlone() {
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
