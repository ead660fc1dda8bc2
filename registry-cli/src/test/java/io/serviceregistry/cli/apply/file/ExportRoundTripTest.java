package io.serviceregistry.cli.apply.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.apply.ApplySet;
import io.serviceregistry.cli.apply.InstanceResource;
import io.serviceregistry.cli.apply.KeyResource;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.kv.StoredKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code apply} reads what {@code export} writes, and rejects larger files with a short message. */
class ExportRoundTripTest {
    private final ApplyFileWriter writer = new ApplyFileWriter(new ApplySet("s"));
    private final Path folder;

    ExportRoundTripTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void readsTheLargestSetAndWritesNoLargerOne() throws IOException {
        int instances = 20_000; // more than an agent may have, in one file
        for (int i = 0; i < instances; i++) {
            assertThat(writer.add(new InstanceResource(InstanceSpec.of("default/w", "i" + i, "http://h:1"), 0)))
                    .isEmpty();
        }
        for (int i = instances; i < ApplyFileReader.MAX_RESOURCES; i++) {
            addKey("k" + i, "");
        }

        assertThat(writeAndRead().resources()).hasSize(ApplyFileReader.MAX_RESOURCES);

        addKey("one-more", "");
        assertThatThrownBy(writer::files).isInstanceOf(CliException.class).hasMessageStartingWith("200001 entries");
    }

    @Test
    void escapesInvisibleCharactersAndReadsThemBack() throws IOException {
        List<String> values =
                List.of("a\u202Eb", "a\u202E\nb\n", "\\\u200B", "\uDB40\uDC41", "a\u00A0b\n", "plain\n\tgrüße\n");
        for (int i = 0; i < values.size(); i++) {
            addKey("k" + i, values.get(i));
        }

        assertThat(writeAndRead().resources())
                .map(key -> ((KeyResource) key).entry().text())
                .isEqualTo(values);
        assertThat(Files.readString(folder.resolve("keys.yaml")))
                .matches("[ -~\t\nüß]+")
                .doesNotContain("base64");
    }

    @Test
    void noValueAffectsTheEntryThatFollowsIt() throws IOException {
        List<String> parts = List.of("", "a", "\n", " ", "...", "---", "  - key: x", "#");
        List<String> values = List.of("");
        for (int length = 0; length < 4; length++) {
            values = values.stream()
                    .flatMap(value -> parts.stream().map(value::concat))
                    .distinct()
                    .toList();
        }
        for (int i = 0; i < values.size(); i++) {
            addKey("k" + i, values.get(i));
        }

        assertThat(writeAndRead().resources())
                .map(key -> ((KeyResource) key).entry().text())
                .isEqualTo(values);
    }

    @Test
    void rejectsAnExportThatWasInterruptedBetweenItsFiles() throws IOException {
        addKey("k", "v");
        Map.Entry<String, String> first = writer.files().entrySet().iterator().next();
        Files.writeString(folder.resolve(first.getKey()), first.getValue());

        assertThatThrownBy(() -> ApplyFileReader.read(folder, null)).hasMessageContaining("the set has no name");
    }

    @Test
    void limitsTheValuesOfAFileAndTheLengthOfItsError() throws IOException {
        Path file = folder.resolve("a.yaml");
        Files.writeString(file, "set: s\nkeys: [" + "0,".repeat(1 << 20) + "0]");
        assertThatThrownBy(() -> ApplyFileReader.read(file, null))
                .hasMessageContaining("too many values (expected: at most 1000000");

        Files.writeString(file, "set: s\nservices:\n- ? " + "k".repeat(40_000) + "\n  : v");
        assertThatThrownBy(() -> ApplyFileReader.read(file, null))
                .isInstanceOf(DefinitionException.class)
                .message()
                .hasSizeLessThan(1_000);
    }

    private void addKey(String key, String value) throws IOException {
        assertThat(writer.add(new KeyResource("default", new StoredKey(key, value.getBytes(UTF_8), 0, 0, 0, 0))))
                .isEmpty();
    }

    private ApplyFiles writeAndRead() throws IOException {
        for (Map.Entry<String, String> file : writer.files().entrySet()) {
            Files.writeString(folder.resolve(file.getKey()), file.getValue());
        }
        return ApplyFileReader.read(folder, null);
    }
}
