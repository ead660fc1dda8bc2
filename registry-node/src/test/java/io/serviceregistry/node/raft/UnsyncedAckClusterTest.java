package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests AckedMeansDurable when a fake leader retransmits or replaces entries while the follower's disk is busy. */
class UnsyncedAckClusterTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration NEVER = Duration.ofHours(1);
    private static final long NOTHING = RaftLog.INVALID_LOG_INDEX;

    private final AppendVoteOrderGuard order = new AppendVoteOrderGuard();
    private final ThreadPausePoint disk = new ThreadPausePoint();
    private final ThreadPausePoint diskAgain = new ThreadPausePoint();

    private LogFsyncHook beforeFsync;
    private FakeRaftMembers leader;
    private TestRaftMember follower;

    @BeforeEach
    void start(@TempDir Path directory) {
        TestRaftGroupConfig group = new TestRaftGroupConfig(directory, 3);
        leader = new FakeRaftMembers(group, "n1");
        follower = new TestRaftMember(group.settings("n1", NEVER, NEVER.multipliedBy(2)), List.of(order));
        beforeFsync = LogFsyncHook.install(follower, () -> {
            diskAgain.pauseIfArmed();
            disk.pauseIfArmed();
        });
        assertAcknowledges(send(1, 0), 0);
        assertAcknowledges(send(1, 1), 1);
    }

    @AfterEach
    void stop() throws InterruptedException {
        disk.resume();
        diskAgain.resume();
        beforeFsync.close();
        leader.close();
        follower.close();
    }

    @Test
    void acknowledgesARetransmittedEntryOnlyAfterItsFsync() {
        CompletableFuture<Long> first = sendToABusyDisk();

        assertAcknowledges(send(1, 2), NOTHING);

        disk.resume();
        assertAcknowledges(first, 2);
        assertAcknowledges(send(1, 2), 2);
    }

    @Test
    void theFsyncOfAReplacedEntryDoesNotCountForItsReplacement() {
        var unused = sendToABusyDisk();
        CompletableFuture<Long> first = sendIntoTheLog(2, 1);

        assertAcknowledges(send(2, 1), NOTHING);

        disk.resume();
        assertAcknowledges(first, 1);
        assertAcknowledges(send(2, 1), 1);
    }

    @Test
    void acknowledgesAReplacingEntryOnlyAfterItsFsync() {
        var unused = sendToABusyDisk();
        CompletableFuture<Long> first = sendIntoTheLog(2, 1);
        CompletableFuture<Long> second = sendIntoTheLog(2, 2);
        diskAgain.arm();
        disk.resume();

        assertAcknowledges(first, NOTHING);

        diskAgain.resume();
        assertAcknowledges(second, 2);
    }

    private CompletableFuture<Long> sendIntoTheLog(long term, long index) {
        CompletableFuture<Long> response = send(term, index);
        await().atMost(LONG)
                .untilAsserted(
                        () -> assertThat(follower.node().division().getRaftLog().getLastEntryTermIndex())
                                .isEqualTo(TermIndex.valueOf(term, index)));
        order.runExclusively(() -> {}); // waits until the entry is also queued for the log writer
        return response;
    }

    private CompletableFuture<Long> sendToABusyDisk() {
        disk.arm();
        CompletableFuture<Long> response = send(1, 2);
        await().atMost(LONG).untilAsserted(() -> assertThat(disk.isReached()).isTrue());
        return response;
    }

    /** Sends one entry, and returns the acknowledged match index. Entry 0 has term 1, and no entry is ever committed. */
    private CompletableFuture<Long> send(long term, long index) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(term)
                .setLeaderCommit(NOTHING)
                .addEntries(LogEntryProto.newBuilder()
                        .setTerm(term)
                        .setIndex(index)
                        .setMetadataEntry(MetadataProto.getDefaultInstance()));
        if (index > 0) {
            request.setPreviousLog(
                    TermIndex.valueOf(index == 1 ? 1 : term, index - 1).toProto());
        }
        return leader.append(request).thenApply(AppendEntriesReplyProto::getMatchIndex);
    }

    private static void assertAcknowledges(CompletableFuture<Long> response, long index) {
        assertThat(response).succeedsWithin(LONG).isEqualTo(index);
    }
}
