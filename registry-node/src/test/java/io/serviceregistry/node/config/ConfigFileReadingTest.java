package io.serviceregistry.node.config;

import static io.serviceregistry.node.config.ConfigFixtures.MINIMAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.value.ConfigException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading the configuration file: its encoding, and unreadable files. */
class ConfigFileReadingTest {
    @Test
    void readsAFileWithAByteOrderMarkAndCrlf(@TempDir Path directory) throws IOException {
        String yaml = ("\uFEFF# f\u00fcr Z\u00fcrich\n" + MINIMAL).replace("\n", "\r\n");
        Path file = Files.writeString(directory.resolve("node.yaml"), yaml);
        assertThat(NodeConfigLoader.load(file, Map.of())).isEqualTo(NodeConfigLoader.parse(MINIMAL, Map.of()));
    }

    @Test
    void reportsTheLineOfAnUnsupportedEncoding(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("node.yaml");
        Files.writeString(file, MINIMAL + "# f\u00fcr Z\u00fcrich", Charset.forName("windows-1252"));
        assertThatThrownBy(() -> NodeConfigLoader.load(file, Map.of()))
                .hasMessage(file + ": line 8 is not UTF-8 (expected: a file saved as UTF-8, not as UTF-16 or Latin-1)");
        for (String mark : List.of("", "\uFEFF")) {
            Files.writeString(file, mark + MINIMAL, StandardCharsets.UTF_16LE);
            assertThatThrownBy(() -> NodeConfigLoader.load(file, Map.of()))
                    .hasMessage(
                            file + ": line 1 is not UTF-8 (expected: a file saved as UTF-8, not as UTF-16 or Latin-1)");
        }
    }

    @Test
    void reportsThePathOfAnUnreadableFile() {
        assertThatThrownBy(() -> NodeConfigLoader.load(Path.of("no-such.yaml"), Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("no-such.yaml: cannot be read");
    }
}
