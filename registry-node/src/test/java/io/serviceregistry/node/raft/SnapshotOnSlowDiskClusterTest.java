package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.raft.storage.TestSnapshots;
import io.serviceregistry.node.raft.workaround.SnapshotOverLogGuard;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test acts as the leader, and sends a snapshot to a follower whose log writer still has entries in its queue. */
class SnapshotOnSlowDiskClusterTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration NEVER = Duration.ofHours(1);
    private static final long SNAPSHOT = 60;

    private final ThreadPausePoint disk = new ThreadPausePoint();

    @TempDir
    private Path directory;

    private FakeRaftMembers leader;
    private TestRaftMember follower;
    private LogFsyncHook beforeFsync;

    @BeforeEach
    void start() {
        TestRaftGroupConfig group = new TestRaftGroupConfig(directory, 3);
        leader = new FakeRaftMembers(group, "n1");
        follower = new TestRaftMember(group.settings("n1", NEVER, NEVER.multipliedBy(2)), RatisNode.guards("n1"));
        beforeFsync = LogFsyncHook.install(follower, disk::pauseIfArmed);
        assertThat(send(1, 0, 1, 0)).succeedsWithin(LONG).isEqualTo(0L);
        disk.arm();
        var unused = send(1, 1, 1, 1);
        await().atMost(LONG).until(disk::isReached);
    }

    @AfterEach
    void stop() throws InterruptedException {
        disk.resume();
        beforeFsync.close();
        leader.close();
        follower.close();
    }

    /** Replies on a stream are sent in order, so one that is missing would hold back all later ones. */
    @Test
    void queuedEntriesAreAcknowledged() throws IOException {
        CompletableFuture<Long> queued = queue(1, 2, 1, 10);

        installSnapshot(1);

        assertThat(queued).succeedsWithin(LONG);
        assertContinuesAfter(1, SNAPSHOT);
    }

    /** A new term starts a new segment, as a full segment does. */
    @Test
    void aQueuedSegmentIsCreatedBeforeTheSnapshotClosesIt() throws IOException {
        var unused = queue(1, 2, 2, 10);

        installSnapshot(2);

        assertContinuesAfter(2, SNAPSHOT);
    }

    @Test
    void aLogThatExtendsBeyondTheSnapshotCanBeAppendedTo() throws IOException {
        CompletableFuture<Long> queued = queue(1, 2, 1, SNAPSHOT + 10);
        disk.resume();
        assertThat(queued).succeedsWithin(LONG);

        installSnapshot(1);

        assertContinuesAfter(1, SNAPSHOT + 10);
    }

    private CompletableFuture<Long> queue(long previousTerm, long first, long term, long last) {
        CompletableFuture<Long> reply = send(previousTerm, first, term, last);
        await().atMost(LONG).until(() -> follower.node().division().getRaftLog().getNextIndex() > last);
        return reply;
    }

    /** Resumes the disk once the follower has either installed the snapshot, or waits for the disk. */
    private void installSnapshot(long term) throws IOException {
        var reply = leader.install(TestSnapshots.inOneChunk(directory, term, SNAPSHOT));
        await().atMost(LONG).until(() -> reply.isDone() || isWaitingForTheDisk());
        disk.resume();
        assertThat(reply).succeedsWithin(LONG);
        await().atMost(LONG).until(() -> follower.consensus().appliedIndex() == SNAPSHOT);
    }

    private static boolean isWaitingForTheDisk() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> thread.getKey().getState() == Thread.State.WAITING)
                .flatMap(thread -> Arrays.stream(thread.getValue()))
                .anyMatch(frame -> frame.getClassName().equals(SnapshotOverLogGuard.class.getName()));
    }

    private void assertContinuesAfter(long term, long index) {
        CompletableFuture<Long> reply = send(term, index + 1, term, index + 1);
        await().atMost(LONG).until(() -> reply.isDone() || follower.isClosed());
        assertThat(follower.isClosed()).as("Ratis has closed the member").isFalse();
        assertThat(reply).isCompletedWithValue(index + 1);
        assertThat(follower.faults()).isEmpty();
    }

    /** Sends the entries from {@code first} to {@code last}, without committing any, and returns the acknowledged match index. */
    private CompletableFuture<Long> send(long previousTerm, long first, long term, long last) {
        AppendEntriesRequestProto.Builder request =
                AppendEntriesRequestProto.newBuilder().setLeaderTerm(term).setLeaderCommit(-1);
        if (first > 0) {
            request.setPreviousLog(TermIndex.valueOf(previousTerm, first - 1).toProto());
        }
        for (long index = first; index <= last; index++) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(-1)));
        }
        return leader.append(request).thenApply(AppendEntriesReplyProto::getMatchIndex);
    }
}
