package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.serviceregistry.node.raft.storage.TestSnapshots;
import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests the election that follower n1 starts when its leader fails while sending a snapshot. The other members are fakes. */
class ElectionAfterSnapshotClusterTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final long TERM = 1_000; // higher than any term that the member reaches by itself
    private static final long INDEX = 50;

    @TempDir
    private Path directory;

    private final ThreadPausePoint pause = new ThreadPausePoint();
    private final Logger ratis =
            (Logger) LoggerFactory.getLogger("org.apache.ratis.server.impl.SnapshotInstallationHandler");
    private final PausingLogAppender beforeConfiguration = new PausingLogAppender();
    private TestRaftGroupConfig group;
    private FakeRaftMembers others;
    private final List<TestRaftMember> members = new ArrayList<>();

    @BeforeEach
    void startFakeMembers() {
        group = new TestRaftGroupConfig(directory, 3);
        others = new FakeRaftMembers(group, "n1");
    }

    private TestRaftMember start(List<? extends ServerInterceptor> interceptors) {
        TestRaftMember member =
                new TestRaftMember(group.settings("n1", Duration.ofMillis(500), Duration.ofMillis(600)), interceptors);
        members.add(member);
        return member;
    }

    @AfterEach
    void stop() throws InterruptedException {
        pause.resume();
        ratis.detachAppender(beforeConfiguration);
        ratis.setLevel(null);
        members.forEach(TestRaftMember::close);
        others.close();
    }

    @Test
    void theElectionUsesTheConfigurationOfTheSnapshot() throws IOException {
        ReentrantLock order = new ReentrantLock(true);
        TestRaftMember member = start(List.of(new AppendVoteOrderGuard(order)));
        ratis.setLevel(Level.INFO);
        beforeConfiguration.start();
        ratis.addAppender(beforeConfiguration);
        pause.arm();
        var unused = others.install(wholeSnapshot());
        eventually(() -> assertThat(pause.isReached()).isTrue());
        int votes = others.votes();

        eventually(() -> assertThat(order.hasQueuedThreads() || others.votes() > votes)
                .as("it stands")
                .isTrue());
        pause.resume();

        eventually(() -> assertThat(member.isReadyLeader()).isTrue());
        assertThat(others.votes()).as("asked of those who are members no more").isEqualTo(votes);
    }

    /** A leftover chunk of an earlier transfer arrives after the next transfer has started. */
    @Test
    void startsAnElectionAfterAnOutOfOrderChunk() {
        TestRaftMember member = start(RatisNode.guards("n1"));
        var unusedFirst = others.install(chunk(0, FileChunkProto.newBuilder().setFilename("sm/of another try")));
        var unusedThird = others.install(chunk(2, FileChunkProto.newBuilder()));

        eventually(() -> assertThat(member.consensus().term()).isGreaterThan(TERM));
    }

    /** Returns a single-chunk snapshot whose configuration contains only n1. */
    private InstallSnapshotRequestProto.Builder wholeSnapshot() throws IOException {
        return TestSnapshots.inOneChunk(directory, TERM, INDEX)
                .setLastRaftConfigurationLogEntryProto(LogEntryProto.newBuilder()
                        .setTerm(TERM)
                        .setIndex(INDEX - 1)
                        .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                                .addPeers(RaftPeerMapper.of(group.all()).get(0).getRaftPeerProto())));
    }

    private static InstallSnapshotRequestProto.Builder chunk(int index, FileChunkProto.Builder part) {
        return InstallSnapshotRequestProto.newBuilder()
                .setLeaderTerm(TERM)
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setRequestId("install")
                        .setRequestIndex(index)
                        .setTermIndex(TermIndexProto.newBuilder().setTerm(TERM).setIndex(INDEX))
                        .addFileChunks(part));
    }

    private static void eventually(org.awaitility.core.ThrowingRunnable assertion) {
        await().atMost(LONG).untilAsserted(assertion);
    }

    /** Pauses the thread that installs a snapshot when it logs that it is about to replace the configuration. */
    private final class PausingLogAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getMessage().contains("set new configuration")) {
                pause.pauseIfArmed();
            }
        }
    }
}
