package io.serviceregistry.node.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.codec.LogEntryCodec;
import io.serviceregistry.node.codec.file.SnapshotFile;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.raft.storage.DurableLogIndexFile.Mark;
import io.serviceregistry.node.testkit.Fixtures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Salvages a log in which each entry registers one instance. */
class LogSalvageTest {
    private static final String CLUSTER = "test";
    private static final int LAST = 9;
    private static final int MARK = 7;

    private Path storage;
    private Path group;
    private Path current;

    @BeforeEach
    void writeALog(@TempDir Path dataDir) throws IOException {
        storage = dataDir.resolve("raft");
        group = Files.createDirectories(
                storage.resolve(RaftPaths.groupUuid(CLUSTER).toString()));
        current = TestRaftLogs.write(group, LAST + 1, index -> LogEntryCodec.encode(entry(index)));
        DurableLogIndexFile.open(RaftPaths.lowWaterFile(storage)).raise(new Mark(1, MARK));
    }

    @Test
    void entriesBeyondTheMarkAreIncluded() throws IOException {
        LogSalvage.Result result = salvageUpTo(LAST);

        assertThat(result.committedIndex()).isEqualTo(MARK);
        assertThat(result.warnings()).isEmpty();
    }

    @Test
    void aTornLastEntryIsLeftOut() throws IOException {
        Path file = fileOf(LAST);
        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, offsetOf(LAST), bytes.length, (byte) 0);
        Files.write(file, bytes);

        assertThat(salvageUpTo(LAST - 1).warnings()).anyMatch(line -> line.contains("a torn write"));
    }

    @Test
    void noFlippedBitLosesAnEntry() throws IOException {
        Path file = fileOf(3);
        byte[] intact = Files.readAllBytes(file);
        for (int at = 0; at < intact.length; at++) {
            byte[] bytes = intact.clone();
            bytes[at] ^= (byte) (1 << (at % Byte.SIZE));
            Files.write(file, bytes);

            salvageUpTo(LAST);
        }
    }

    @Test
    void entriesThatAnUnfinishedRepairHasRemovedAreIncluded() throws IOException {
        Path file = fileOf(3);
        byte[] bytes = Files.readAllBytes(file);
        bytes[offsetOf(3)] ^= 1;
        Files.write(file, bytes);
        Files.writeString(current.resolve("raft-meta"), "term=1\nvotedFor=\n");
        assertThat(StorageRecovery.run(storage, CLUSTER, 3, SnapshotPreload.none())
                        .fence()
                        .isActive())
                .isTrue();

        assertThat(salvageUpTo(LAST).warnings()).anyMatch(line -> line.contains("a repair is unfinished"));
    }

    @Test
    void entriesAfterAGapAreLeftOutAndNamed() throws IOException {
        damage(4);

        assertThat(salvageUpTo(3).warnings()).anyMatch(line -> line.contains("entries 4 to 9 are left out"));
    }

    @Test
    void damageThatASnapshotCoversLosesNothing() throws IOException {
        Path file = fileOf(LAST);
        byte[] last = Files.readAllBytes(file);
        byte[] before = Files.readAllBytes(fileOf(LAST - 1));
        Files.delete(file);
        Files.delete(fileOf(LAST - 1));
        byte[] both = Arrays.copyOf(before, before.length + last.length - 8);
        System.arraycopy(last, 8, both, before.length, last.length - 8); // without its header
        Files.write(current.resolve("log_inprogress_" + (LAST - 1)), both);
        damage(LAST - 1);
        snapshotAt(LAST - 1);

        salvageUpTo(LAST);
    }

    @Test
    void anOlderSnapshotReplacesADamagedOne() throws IOException {
        snapshotAt(2);
        Files.writeString(snapshotAt(6), "damaged");
        Files.delete(fileOf(0));

        assertThat(salvageUpTo(LAST).warnings()).singleElement().asString().contains("snapshot.1_6 is unreadable");
    }

    @Test
    void aLogWithoutItsStartYieldsNoBackup() throws IOException {
        Files.delete(fileOf(0));

        assertThatThrownBy(() -> LogSalvage.of(storage, CLUSTER)).isInstanceOf(DamagedLogException.class);
    }

    private LogSalvage.Result salvageUpTo(int index) throws IOException {
        LogSalvage.Result result = LogSalvage.of(storage, CLUSTER);
        assertThat(result.image().logIndex()).as("%s", result.warnings()).isEqualTo(index);
        assertThat(result.image().digest()).isEqualTo(stateAt(index).digest());
        return result;
    }

    private static LogEntry entry(long index) {
        return new LogEntry(1, index, List.of(LoggedCommand.internal(Fixtures.register("payments/instance-" + index))));
    }

    private static StateImage stateAt(int last) {
        RegistryState state = new RegistryState(StateImage.empty());
        for (int index = 0; index <= last; index++) {
            state.beginEntry(entry(index).header(1, index));
            entry(index).commands().forEach(state::apply);
        }
        return state.image();
    }

    private Path snapshotAt(int index) throws IOException {
        Path file = Files.createDirectories(group.resolve("sm")).resolve("snapshot.1_" + index);
        SnapshotFile.write(file, stateAt(index), CLUSTER);
        return file;
    }

    private void damage(int index) throws IOException {
        Path file = fileOf(index);
        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, offsetOf(index), offsetOf(index) + 4, (byte) 0xFF);
        Files.write(file, bytes);
    }

    private int offsetOf(int index) throws IOException {
        return Files.readString(fileOf(index), StandardCharsets.ISO_8859_1).indexOf("instance-" + index);
    }

    private Path fileOf(int index) throws IOException {
        for (Path file : TestRaftLogs.files(current)) {
            if (Files.readString(file, StandardCharsets.ISO_8859_1).contains("instance-" + index)) {
                return file;
            }
        }
        throw new AssertionError("no file has entry " + index);
    }
}
