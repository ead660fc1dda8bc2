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
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests reading the configuration file: supported encodings, and unreadable files. */
class ConfigFileReadingTest {
    static Stream<Arguments> encodings() {
        return Stream.of(
                Arguments.of("\uFEFF", StandardCharsets.UTF_8),
                Arguments.of("\uFEFF", StandardCharsets.UTF_16LE),
                Arguments.of("\uFEFF", StandardCharsets.UTF_16BE));
    }

    @ParameterizedTest
    @MethodSource("encodings")
    void readsFilesWithAByteOrderMark(String mark, Charset charset, @TempDir Path directory) throws IOException {
        String yaml = mark + ("# f\u00fcr Z\u00fcrich\n" + MINIMAL).replace("\n", "\r\n");
        Path file = Files.writeString(directory.resolve("node.yaml"), yaml, charset);
        assertThat(NodeConfigLoader.load(file, Map.of())).isEqualTo(NodeConfigLoader.parse(MINIMAL, Map.of()));
    }

    @Test
    void reportsTheLineOfAnUnsupportedEncoding(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("node.yaml");
        Files.writeString(file, MINIMAL + "# f\u00fcr Z\u00fcrich", Charset.forName("windows-1252"));
        assertThatThrownBy(() -> NodeConfigLoader.load(file, Map.of()))
                .hasMessage(file + ": line 8 is not UTF-8 (expected: a file saved as UTF-8)");
        Files.writeString(file, MINIMAL, StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> NodeConfigLoader.load(file, Map.of()))
                .hasMessage(file + ": line 1 is not UTF-8 (expected: a file saved as UTF-8)");
    }

    @Test
    void reportsThePathOfAnUnreadableFile() {
        assertThatThrownBy(() -> NodeConfigLoader.load(Path.of("no-such.yaml"), Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("no-such.yaml: cannot be read");
    }
}
