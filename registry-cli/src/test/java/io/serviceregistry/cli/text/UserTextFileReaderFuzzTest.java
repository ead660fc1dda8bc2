package io.serviceregistry.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ParserFuzzer;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes the text file reader. Any content must be decoded, or rejected with an {@code IOException}. */
class UserTextFileReaderFuzzTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void files(Charset charset, @TempDir Path directory) {
        ParserFuzzer.bytes(
                getClass(),
                "\uFEFFa: ü\r\nb: 😀\n".getBytes(charset),
                IOException.class,
                bytes -> assertThat(UserTextFileReader.read(Files.write(directory.resolve("file"), bytes)))
                        .doesNotContain("\0"));
    }
}
