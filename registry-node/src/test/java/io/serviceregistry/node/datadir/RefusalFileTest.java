package io.serviceregistry.node.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.identity.IdentityConflict;
import io.serviceregistry.node.identity.Refusal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RefusalFileTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource
    void keepsTheConflictWhateverTheMessageSays(IdentityConflict conflict) throws IOException {
        Path file = directory.resolve("start.refused");
        assertThat(new RefusalFile(file).find()).isEmpty();

        new RefusalFile(file).write(new Refusal(conflict, "n1 is an outdated copy: or not"));

        Refusal found = new RefusalFile(file).find().orElseThrow();
        assertThat(found.conflict()).isEqualTo(conflict);
        assertThat(found.message())
                .startsWith("n1 is an outdated copy: or not. ")
                .endsWith("delete " + file);
    }

    @ParameterizedTest
    @EnumSource(names = {"OUTDATED_COPY", "SUPERSEDED"})
    void doesNotOfferToKeepADirectoryWhoseSuccessorHasServedClients(IdentityConflict conflict) throws IOException {
        RefusalFile file = new RefusalFile(directory.resolve("start.refused"));
        file.write(new Refusal(conflict, "n1 waits"));

        assertThat(file.find().orElseThrow().message())
                .contains("no client has used")
                .doesNotContain("To keep this directory");
    }

    @ParameterizedTest
    @CsvSource({
        "the data directory of n1 is an outdated copy: the member has since run on a newer one,",
        "the data directory of n1 has run with other copies of the members' directories, FORKED",
        "the data directory of n1 was superseded when the member was replaced,",
        "'',"
    })
    void readsTheFileOfAnEarlierRelease(String message, IdentityConflict conflict) throws IOException {
        Path file = Files.writeString(directory.resolve("start.refused"), message + '\n');

        assertThat(new RefusalFile(file).find().orElseThrow().conflict()).isEqualTo(conflict);
    }
}
