package io.serviceregistry.node.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedundantFileTest {
    @TempDir
    private Path directory;

    private RedundantFile file;
    private StorageRepairRecorder repairs;

    @BeforeEach
    void write() throws IOException {
        repairs = new StorageRepairRecorder(directory);
        file = new RedundantFile(directory.resolve("vote"), "A vote.");
        file.write(term("12"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"vote", "vote.copy"})
    void noFlippedBitAndNoTruncationOfOneCopyChangesTheContent(String name) throws IOException {
        byte[] intact = Files.readAllBytes(directory.resolve(name));
        for (int bit = 0; bit < 8 * intact.length; bit++) {
            byte[] damaged = intact.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            Files.write(directory.resolve(name), damaged);
            assertThat(file.read()).as("bit %s", bit).contains(term("12"));
        }
        for (int length = 0; length < intact.length; length++) {
            Files.write(directory.resolve(name), Arrays.copyOf(intact, length));
            assertThat(file.read()).as("%s bytes", length).contains(term("12"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"vote", "vote.copy"})
    void aMissingCopyIsRestoredAndCounted(String name) throws IOException {
        Files.delete(directory.resolve(name));

        assertThat(file.recover(repairs)).contains(term("12"));
        assertThat(file.recover(repairs)).contains(term("12"));

        assertThat(directory.resolve("vote")).hasSameBinaryContentAs(directory.resolve("vote.copy"));
        assertThat(repairs.count(StorageRepairRecorder.Kind.METADATA)).isOne();
    }

    @Test
    void aFileFromAnOlderReleaseTakesPrecedenceOverTheCopy() throws IOException {
        try (Writer out = Files.newBufferedWriter(directory.resolve("vote"))) {
            term("13").store(out, "");
        }

        assertThat(file.recover(repairs)).contains(term("13"));
        Files.delete(directory.resolve("vote"));

        assertThat(file.read()).contains(term("13"));
        assertThat(repairs.count(StorageRepairRecorder.Kind.METADATA)).isZero();
    }

    @Test
    void twoDamagedCopiesAreAnError() throws IOException {
        for (String name : new String[] {"vote", "vote.copy"}) {
            Files.writeString(
                    directory.resolve(name),
                    Files.readString(directory.resolve(name)).replace("=12", "=11"));
        }

        assertThatThrownBy(file::read).isInstanceOf(DamagedFileException.class).hasMessageContaining("vote is damaged");
    }

    @Test
    void onlyTheNewestRemovedFilesAreKept() throws IOException {
        for (int i = 0; i < 11; i++) {
            Files.writeString(repairs.newDirectory().resolve("log"), "removed");
        }

        assertThat(directory.resolve("damaged").toFile().list()).containsExactlyInAnyOrder("7", "8", "9", "10", "11");
    }

    private static Properties term(String term) {
        Properties properties = new Properties();
        properties.setProperty("term", term);
        return properties;
    }
}
