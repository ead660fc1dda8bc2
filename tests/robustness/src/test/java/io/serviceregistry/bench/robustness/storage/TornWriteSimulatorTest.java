package io.serviceregistry.bench.robustness.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TornWriteSimulatorTest {
    private static final String SYNCED = "s".repeat(600);
    private static final String OLD = SYNCED + "o".repeat(936);
    private static final String NEW = SYNCED + "n".repeat(936);

    private final Random random = new Random(1);

    @TempDir
    private Path directory;

    @Test
    void eachUnsyncedSectorIsOldOrNewInAnyCombination() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), NEW);
        TornWriteSimulator unsynced = TornWriteSimulator.read(directory, FileTime.fromMillis(0));
        Set<String> outcomes = new HashSet<>();
        for (int i = 0; i < 30; i++) {
            Files.writeString(file, OLD);
            unsynced.tear(directory, random);
            outcomes.add(Files.readString(file));
        }
        assertThat(outcomes)
                .containsExactlyInAnyOrder(
                        OLD,
                        NEW,
                        OLD.substring(0, 1_024) + NEW.substring(1_024),
                        NEW.substring(0, 1_024) + OLD.substring(1_024));
    }

    @Test
    void anUnsyncedReplacementLeavesTheOldFileIntact() throws IOException {
        Path cached = Files.createDirectory(directory.resolve("cached"));
        Path disk = Files.createDirectory(directory.resolve("disk"));
        Files.writeString(cached.resolve("file"), NEW.repeat(10));
        Files.writeString(cached.resolve("created"), NEW);
        Files.writeString(disk.resolve("file"), OLD);
        TornWriteSimulator.read(cached, FileTime.fromMillis(0)).tear(disk, random);
        assertThat(disk.resolve("file")).hasContent(OLD);
        assertThat(disk.resolve("created")).doesNotExist();
    }
}
