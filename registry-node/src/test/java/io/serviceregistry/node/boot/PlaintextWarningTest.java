package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/**
 * Tests the startup warning about plaintext on a non-loopback address. No port is opened: the data directory is a file, so the start fails
 * early.
 */
class PlaintextWarningTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(Node.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @TempDir
    private Path directory;

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
    }

    @ParameterizedTest
    @CsvSource({"OFF, 0.0.0.0", "ACCEPT, 0.0.0.0", "PREFER, ::"})
    void warnsOfPlaintextOnANonLoopbackAddress(NodeTlsMode mode, String host) throws Exception {
        assertThat(warningsAtTheStart(mode, host))
                .singleElement()
                .asString()
                .startsWith("tls.mode is " + mode.configValue()
                        + ": this node accepts plaintext on a non-loopback address");
    }

    @ParameterizedTest
    @CsvSource({"OFF, 127.0.0.1", "PREFER, ::1", "REQUIRED, 0.0.0.0"})
    void doesNotWarnOnLoopbackOrIfTlsIsRequired(NodeTlsMode mode, String host) throws Exception {
        assertThat(warningsAtTheStart(mode, host)).isEmpty();
    }

    private List<String> warningsAtTheStart(NodeTlsMode mode, String host) throws Exception {
        Path noDirectory = Files.createFile(directory.resolve("data"));
        NodeConfig config = NodeTlsFiles.issued(directory, new TestCertificateAuthority(), "test", "n1")
                .config(
                        mode,
                        Map.of("REGISTRY_NODE_BIND_HOST", host, "REGISTRY_NODE_DATA_DIR", noDirectory.toString()));

        assertThatThrownBy(() -> Node.start(config, new RecordingFaultHandler()))
                .hasMessageStartingWith("node.data-dir");
        return log.list.stream()
                .filter(line -> line.getLevel().equals(Level.WARN))
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains("plaintext"))
                .toList();
    }
}
