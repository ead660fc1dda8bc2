package io.serviceregistry.node.datadir;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.storage.file.StorageRepairRecorder;
import io.serviceregistry.node.testkit.ParserFuzzer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that any content of a data directory's metadata files is either parsed or rejected with the expected exception. */
class DirectoryFilesFuzzTest {
    private static final String IDENTITY = "#Do not edit.\nformat=1\ncluster.id=test\nnode.id=n\\u0031\n";

    @TempDir
    private Path root;

    @Test
    void identity() {
        ParserFuzzer.bytes(getClass(), IDENTITY.getBytes(UTF_8), StartException.class, bytes -> {
            Files.write(root.resolve("node.properties"), bytes);
            DataDirectory.open(root, "test", "n1").close();
        });
    }

    @Test
    void membership() {
        String good = "phase=founder\nincarnation=5756e5dd\nfounder.n\\u0031=5756e5dd\nrestored=3316bcd7\n";

        ParserFuzzer.bytes(getClass(), good.getBytes(UTF_8), IOException.class, bytes -> {
            Files.write(root.resolve("membership.properties"), bytes);
            MembershipFile.open(root, true, new StorageRepairRecorder(root));
        });
    }

    @Test
    void addresses() {
        String good = "n1.raft=127.0.0.1\\:7601\nn1.grpc=[\\:\\:1]\\:7401\nn1.peer=h\\u0031\\:7701\nn1.generation=19\n";

        ParserFuzzer.bytes(getClass(), good.getBytes(UTF_8), IOException.class, bytes -> {
            Files.write(root.resolve("addresses.properties"), bytes);
            new AddressBookFile(root, Runnable::run, new StorageRepairRecorder(root)).load();
        });
    }

    /** Java's properties parser throws an unchecked exception for an incomplete escape, and none of its errors names the file. */
    @ParameterizedTest
    @CsvSource({
        "node.properties, a=\\u00",
        "node.properties, a=\u00ff",
        "membership.properties, a=\\u00",
        "membership.properties, a=\u00ff",
        "addresses.properties, a=\\u00",
        "addresses.properties, a=\u00ff",
        "addresses.properties, n1.generation=x"
    })
    void rejectsADirectoryWithADamagedFileAndNamesTheFile(String file, String content) throws IOException {
        Files.writeString(root.resolve("node.properties"), IDENTITY);
        Files.writeString(root.resolve(file), content, ISO_8859_1);

        assertThatThrownBy(() -> {
                    try (DataDirectory directory = DataDirectory.open(root, "test", "n1")) {
                        directory.membership();
                        directory.addresses(Runnable::run);
                    }
                })
                .hasMessageContainingAll("cannot be used", file)
                .isInstanceOfSatisfying(
                        StartException.class,
                        error -> assertThat(error.exitCode()).isEqualTo(ExitCode.DATA_DIRECTORY));
    }
}
