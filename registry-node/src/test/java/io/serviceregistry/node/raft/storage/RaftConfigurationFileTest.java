package io.serviceregistry.node.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.storage.file.StorageRepairRecorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftConfigurationFileTest {
    @TempDir
    private Path group;

    private Path stored;
    private RaftConfigurationFile file;

    @BeforeEach
    void open() throws IOException {
        stored = Files.createDirectories(group.resolve("current")).resolve("raft-meta.conf");
        file = new RaftConfigurationFile(group);
    }

    @Test
    void anOlderConfigurationDoesNotReplaceANewerOne() throws IOException {
        writeAsRatis(50);
        writeAsRatis(5);

        assertThat(stored).hasBinaryContent(configuration(50).toByteArray());
    }

    @Test
    void aFailedOrMixedWriteIsRepaired() throws IOException {
        file.afterWrite(configuration(5));
        assertThat(stored).hasBinaryContent(configuration(5).toByteArray());

        Files.write(stored, new byte[] {8, 1, 16});
        file.afterWrite(configuration(6));
        assertThat(stored).hasBinaryContent(configuration(6).toByteArray());
    }

    @Test
    void aRepairThatFailsIsReported() throws IOException {
        Files.createDirectory(stored.resolveSibling("raft-meta.conf.new"));

        assertThatThrownBy(() -> file.afterWrite(configuration(5))).isInstanceOf(IOException.class);
    }

    @Test
    void theConfigurationOfAnInstalledSnapshotIsRecovered() throws IOException {
        writeAsRatis(5);
        file.beforeInstall(configuration(50));
        snapshotAt(50);

        assertThat(afterRestart()).isEqualTo(configuration(50));
    }

    @Test
    void theConfigurationOfASnapshotThatWasNotInstalledIsDiscarded() throws IOException {
        writeAsRatis(5);
        snapshotAt(10);
        file.beforeInstall(configuration(50));

        assertThat(afterRestart()).isEqualTo(configuration(5));
        snapshotAt(70);
        assertThat(afterRestart()).isEqualTo(configuration(5));
    }

    @Test
    void recoveryKeepsALaterConfiguration() throws IOException {
        file.beforeInstall(configuration(50));
        snapshotAt(50);
        writeAsRatis(60);

        assertThat(afterRestart()).isEqualTo(configuration(60));
    }

    @Test
    void onlyAChangeOfMembersIsCopiedAtOnce() throws IOException {
        writeAsRatis(5);
        writeAsRatis(6);
        assertThat(afterRestart()).isEqualTo(configuration(5));
        file.flushCopy();
        assertThat(afterRestart()).isEqualTo(configuration(6));

        LogEntryProto.Builder grown = configuration(7).toBuilder();
        grown.getConfigurationEntryBuilder().addPeersBuilder().setAddress("n2:1");
        file.afterWrite(grown.build());

        assertThat(afterRestart()).isEqualTo(grown.build());
    }

    @Test
    void ratisCannotRestoreTheVotersOfAnEarlierBootstrap() throws IOException {
        Path initialVoters = Files.write(stored.resolveSibling("raft-meta.bootstrap"), new byte[1]);

        file.recover(false, new StorageRepairRecorder(group));

        assertThat(initialVoters).doesNotExist();
    }

    private void writeAsRatis(long index) throws IOException {
        Files.write(stored, configuration(index).toByteArray());
        file.afterWrite(configuration(index));
    }

    private void snapshotAt(long index) throws IOException {
        TestSnapshots.write(Files.createDirectories(group.resolve("sm")), 1, index);
    }

    private LogEntryProto afterRestart() throws IOException {
        new RaftConfigurationFile(group).recover(false, new StorageRepairRecorder(group));
        return LogEntryProto.parseFrom(Files.readAllBytes(stored));
    }

    private static LogEntryProto configuration(long index) {
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
                .build();
    }
}
