package io.serviceregistry.cli.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.management.ThreadMXBean;
import io.serviceregistry.internal.file.TextFileReader;
import io.serviceregistry.node.testkit.ParserFuzzer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fuzzes the text file reader. Any content must be decoded, or rejected with an {@code IOException}. */
class TextFileReaderFuzzTest {
    @Test
    void files(@TempDir Path directory) {
        ParserFuzzer.bytes(
                getClass(),
                "\uFEFFa: ü\r\nb: 😀\n".getBytes(StandardCharsets.UTF_8),
                IOException.class,
                bytes -> assertThat(TextFileReader.read(Files.write(directory.resolve("file"), bytes)))
                        .doesNotContain("\0"));
    }

    @Test
    void anErrorAfterManyLinesTakesLittleMemory() {
        byte[] bytes = ("a\n".repeat(500_000) + 'ü').getBytes(StandardCharsets.ISO_8859_1);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        Throwable error = catchThrowable(() -> TextFileReader.decode(bytes));

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(12L * bytes.length);
        assertThat(error).hasMessageStartingWith("line 500001 is not UTF-8");
    }
}
