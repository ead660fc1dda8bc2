package io.serviceregistry.node.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.storage.file.ChecksummedProperties;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the file of term and vote installed in a real Ratis storage. */
class TermAndVoteFileTest {
    private static final RaftPeerId SELF = RaftPeerId.valueOf("n1");
    private static final RaftStorageMetadata VOTE = RaftStorageMetadata.valueOf(7, RaftPeerId.valueOf("n2"));

    @TempDir
    private Path directory;

    private final RecordingFaultHandler faults = new RecordingFaultHandler();
    private RaftStorage storage;
    private TermAndVoteFile votes;
    private boolean isCandidate = true;

    @BeforeEach
    void install() throws IOException {
        storage = open();
        votes = TermAndVoteFile.install(storage, SELF, () -> isCandidate, faults);
    }

    @AfterEach
    void close() throws IOException {
        storage.close();
    }

    @Test
    void ratisPersistsThroughItOnceItIsInstalled() throws IOException {
        assertThat(storage.getMetadataFile()).isSameAs(votes);

        storage.getMetadataFile().persist(VOTE);

        assertThat(votes.writesCompleted()).isEqualTo(1);
        assertThat(storage.getMetadataFile().getMetadata()).isEqualTo(VOTE);
    }

    @Test
    void ratisCanReadTheFile() throws IOException {
        votes.persist(VOTE);
        storage.close();
        storage = open();

        assertThat(storage.getMetadataFile().getMetadata()).isEqualTo(VOTE);
    }

    @Test
    void loadsTheExistingTermAndVote() throws IOException {
        votes.persist(VOTE);
        storage.close();
        storage = open();

        assertThat(TermAndVoteFile.install(storage, SELF, () -> isCandidate, faults)
                        .getMetadata())
                .isEqualTo(VOTE);
    }

    @Test
    void writesNothingTwice() throws IOException {
        votes.persist(VOTE);
        votes.persist(VOTE);

        assertThat(votes.writesStarted()).isEqualTo(1);
    }

    /** Ratis persists votes without a lock, so a delayed vote can arrive after a newer one. */
    @Test
    void neverRevertsAVote() throws IOException {
        votes.persist(RaftStorageMetadata.valueOf(7, null)); // the node learns the term before it votes
        votes.persist(VOTE);

        votes.persist(RaftStorageMetadata.valueOf(6, SELF));
        votes.persist(RaftStorageMetadata.valueOf(7, SELF));
        votes.persist(RaftStorageMetadata.valueOf(7, null));

        assertThat(votes.getMetadata()).isEqualTo(VOTE);
        assertThat(Files.readString(current().resolve("raft-meta"))).contains("term=7", "votedFor=n2");
        assertThat(votes.writesCompleted()).isEqualTo(votes.writesStarted()).isEqualTo(2);
    }

    @Test
    void recordsTheLastTermAsACandidate() throws IOException {
        votes.persist(VOTE);
        assertThat(votes.lastCandidateTerm()).isEqualTo(-1);
        votes.persist(RaftStorageMetadata.valueOf(8, SELF));
        assertThat(votes.lastCandidateTerm()).isEqualTo(8);

        isCandidate = false; // the node has found a leader meanwhile
        votes.persist(RaftStorageMetadata.valueOf(9, SELF));
        assertThat(votes.lastCandidateTerm()).isEqualTo(8);
        assertThat(votes.getMetadata().getTerm()).isEqualTo(9);
    }

    @Test
    void aFailedWriteIsFatalAndKeepsTheOldFile() throws IOException {
        votes.persist(VOTE);
        Files.delete(current().resolve("raft-meta.copy")); // so that the files are replaced
        Files.createDirectory(current().resolve("raft-meta.tmp")); // cannot be opened for writing

        assertThatThrownBy(() -> votes.persist(RaftStorageMetadata.valueOf(8, RaftPeerId.valueOf("n3"))))
                .isInstanceOf(IOException.class);

        assertThat(faults.faults()).singleElement().satisfies(fault -> {
            assertThat(fault.kind()).isEqualTo(FaultKind.DISK_FAILED);
            assertThat(fault.what()).contains(current().resolve("raft-meta").toString());
        });
        assertThat(Files.readString(current().resolve("raft-meta"))).contains("term=7");
        assertThat(votes.getMetadata()).isEqualTo(VOTE);
        assertThat(votes.writesCompleted()).isLessThan(votes.writesStarted());
    }

    /** Ratis interrupts threads to stop them, and an interrupt closes their file channel. */
    @Test
    void anInterruptIsNotAFailureOfTheDisk() throws IOException {
        Thread.currentThread().interrupt();
        votes.persist(VOTE);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(faults.faults()).isEmpty();
        assertThat(Files.readString(current().resolve("raft-meta"))).contains("term=7");
    }

    @Test
    void aVoteOverwritesOneSectorOfEachCopyInPlace() throws IOException {
        Path file = Files.createLink(directory.resolve("file"), current().resolve("raft-meta"));
        Path copy = Files.createLink(directory.resolve("copy"), current().resolve("raft-meta.copy"));

        votes.persist(VOTE);
        votes.persist(RaftStorageMetadata.valueOf(8, null));

        assertThat(file).hasSize(512).hasSameBinaryContentAs(copy);
        assertThat(ChecksummedProperties.read(file).orElseThrow())
                .containsEntry("term", "8")
                .containsEntry("votedFor", "");
    }

    private RaftStorage open() throws IOException {
        RaftStorage opened = StorageImplUtils.newRaftStorage(
                directory.resolve("group").toFile(),
                SizeInBytes.valueOf(0),
                StartupOption.RECOVER,
                CorruptionPolicy.EXCEPTION);
        opened.initialize();
        return opened;
    }

    private Path current() {
        return storage.getStorageDir().getCurrentDir().toPath();
    }
}
