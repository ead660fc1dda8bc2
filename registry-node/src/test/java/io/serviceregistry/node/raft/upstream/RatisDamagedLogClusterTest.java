package io.serviceregistry.node.raft.upstream;

import static io.serviceregistry.node.raft.upstream.PlainRatisServer.entry;
import static io.serviceregistry.node.raft.upstream.PlainRatisServer.fixed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.testkit.LongForm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server starts without entries that it has acknowledged, although the corruption policy is EXCEPTION.
 *
 * <p><b>Version.</b> Ratis 3.3.1.
 *
 * <p><b>Steps.</b> n1 acknowledges entries 0 to 3 and shuts down. Either flip one bit in the length of entry 2, which is in the open
 * segment, or delete the first segment. Start n1 again.
 *
 * <p><b>Expected.</b> The start fails and leaves the files unchanged, as it does after a bit flip in the content of an entry.
 *
 * <p><b>Actual.</b> n1 starts. After the bit flip, it logs a warning about a partial write, and removes entry 2 and the intact entry 3
 * from the file. After the deletion, its log starts at index 1 without a snapshot.
 *
 * <p><b>Consequence.</b> With the shorter log, n1 can help to elect a leader that lacks committed entries. With the gap, it cannot
 * rebuild its state from its files.
 *
 * <p><b>Cause.</b> {@code SegmentedRaftLogReader.readEntry} treats every {@code EOFException} as an unfinished last write, although the
 * length is not yet verified, and {@code LogSegment.loadSegment} truncates the file there. {@code SegmentedRaftLog.loadLogSegments} does
 * not compare the start of the log with the snapshot index.
 *
 * <p><b>Suggested fix.</b> Give the length its own checksum, or search the discarded bytes for a valid entry. Require that the log start
 * no later than the entry after the snapshot. To also detect a file that was cut short, persist a lower bound of the flushed index
 * outside the log.
 *
 * <p><b>Note.</b> RATIS-1100 and RATIS-2507 are related. They concern the message for a gap, and a log that ends before the snapshot.
 */
@LongForm
class RatisDamagedLogClusterTest {

    @TempDir
    private Path directory;

    private Path openSegment;
    private int contentOffset;

    @BeforeEach
    void acknowledgeFourEntries() throws IOException {
        try (var n1 = new PlainRatisServer(directory)) {
            // A new term starts a new segment.
            assertThat(n1.append(2, entry(1, 0), entry(2, 1), entry(2, 2), entry(2, 3)))
                    .isEqualTo(AppendResult.SUCCESS);
        }
        openSegment = directory.resolve(PlainRatisServer.GROUP.getUuid() + "/current/log_inprogress_1");
        // A record is a length of one byte, the entry, and a checksum of four bytes. Entry 2 is the last but one.
        int recordBytes = 1 + entry(2, 2).getSerializedSize() + 4;
        contentOffset = Math.toIntExact(Files.size(openSegment)) - 2 * recordBytes + 1;
    }

    @Test
    void aDamagedLengthRemovesTheEntryAndItsSuccessor() throws IOException {
        int lengthOffset = contentOffset - 1;
        flipBit(lengthOffset);

        assertThatCode(() -> assertThat(restart()).isEqualTo(new IndexRange(0, 1)))
                .as(fixed("what Ratis now covers of StorageRecovery, DurableLogIndexFile and AcknowledgedIndexFile"))
                .doesNotThrowAnyException();
        assertThat(openSegment).hasSize(lengthOffset);
    }

    @Test
    void aMissingFirstSegmentIsAccepted() throws IOException {
        Files.delete(openSegment.resolveSibling("log_0-0"));

        assertThatCode(() -> assertThat(restart()).isEqualTo(new IndexRange(1, 3)))
                .as(fixed("the check for gaps that StorageRecovery runs, unless its repair needs it"))
                .doesNotThrowAnyException();
    }

    @Test
    void controlDamagedContentPreventsTheStart() throws IOException {
        flipBit(contentOffset);

        assertThatThrownBy(this::restart).hasRootCauseInstanceOf(ChecksumException.class);
    }

    @Test
    void controlAnIntactLogKeepsAllEntries() throws IOException {
        assertThat(restart()).isEqualTo(new IndexRange(0, 3));
    }

    private void flipBit(int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(openSegment);
        bytes[offset] ^= 0x40;
        Files.write(openSegment, bytes);
    }

    private IndexRange restart() throws IOException {
        try (var n1 = new PlainRatisServer(directory)) {
            var log = n1.division().getRaftLog();
            return new IndexRange(log.getStartIndex(), log.getNextIndex() - 1);
        }
    }

    private record IndexRange(long first, long last) {}
}
