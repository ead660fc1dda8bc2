package io.serviceregistry.node.raft.upstream;

import static io.serviceregistry.node.raft.upstream.PlainRatisServer.configuration;
import static io.serviceregistry.node.raft.upstream.PlainRatisServer.eventually;
import static io.serviceregistry.node.raft.upstream.PlainRatisServer.fixed;
import static io.serviceregistry.node.raft.upstream.PlainRatisServer.from;
import static io.serviceregistry.node.raft.upstream.PlainRatisServer.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.LongForm;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.concurrent.Future;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * After installing a snapshot, a follower can run an election with the configuration from before the snapshot.
 *
 * <p><b>Version.</b> Ratis 3.3.1.
 *
 * <p><b>Steps.</b> n1 is a candidate in {n1, n2, n3} and waits for votes. Leader n2 sends a snapshot in one chunk, with the configuration
 * {n1, n2, n4}. n1 installs it, and starts an election before the handler returns. The test calls {@code startLeaderElection} in place of
 * the election timer, which the installation no longer blocks by then.
 *
 * <p><b>Expected.</b> Vote requests that claim the snapshot's last entry go to n2 and n4.
 *
 * <p><b>Actual.</b> They go to n2 and to the former member n3.
 *
 * <p><b>Consequence.</b> n3 can elect n1 while n2 and n4 elect another leader of the same term, or commit entries that n1 lacks.
 *
 * <p><b>Cause.</b> {@code SnapshotInstallationHandler.installSnapshotImpl} updates the configuration after
 * {@code checkAndInstallSnapshot} has published the snapshot and released the division lock. On a former candidate, it first waits for
 * the election thread.
 *
 * <p><b>Suggested fix.</b> Update the configuration in the locked section of {@code checkAndInstallSnapshot}, before
 * {@code reloadStateMachine}.
 */
@LongForm
class RatisSnapshotElectionClusterTest {

    private static final TermIndex SNAPSHOT = TermIndex.valueOf(1, 50);

    @TempDir
    private Path directory;

    @Test
    void anElectionBeforeTheHandlerReturnsAsksAFormerMember() throws Exception {
        try (var n1 = start();
                var delay = new DelayedVoteRequests(n1)) {
            Future<InstallSnapshotResult> installation = delay.stepDownFor(() -> installSnapshot(n1));

            List<String> voters = delay.releaseAfter(() -> votersOfNextElection(n1, delay));

            assertThat(installation.get()).isEqualTo(InstallSnapshotResult.SUCCESS);
            assertThat(voters)
                    .as(fixed("the ordering of snapshot chunks and candidacies in AppendVoteOrderGuard"))
                    .containsExactlyInAnyOrder("n2", "n3");
        }
    }

    @Test
    void controlALaterElectionAsksTheCurrentMembers() throws Exception {
        try (var n1 = start();
                var delay = new DelayedVoteRequests(n1)) {
            Future<InstallSnapshotResult> installation = delay.stepDownFor(() -> installSnapshot(n1));
            delay.release();

            assertThat(installation.get()).isEqualTo(InstallSnapshotResult.SUCCESS);
            assertThat(votersOfNextElection(n1, delay)).containsExactlyInAnyOrder("n2", "n4");
        }
    }

    private PlainRatisServer start() throws IOException {
        return new PlainRatisServer(directory, new EmptySnapshotStateMachine(), properties -> {});
    }

    private static List<String> votersOfNextElection(PlainRatisServer n1, DelayedVoteRequests delay) {
        eventually("n1 has the snapshot and starts an election", () -> n1.startElection(SNAPSHOT));
        eventually("n1 requests votes", () -> delay.laterRequests().size() >= 2);
        List<RequestVoteRequestProto> requests = delay.laterRequests().subList(0, 2);
        assertThat(requests)
                .extracting(RequestVoteRequestProto::getCandidateLastEntry)
                .containsOnly(SNAPSHOT.toProto());
        return requests.stream()
                .map(request -> request.getServerRequest().getReplyId().toStringUtf8())
                .toList();
    }

    private static InstallSnapshotResult installSnapshot(PlainRatisServer n1) throws Exception {
        byte[] digest = MessageDigest.getInstance("MD5").digest();
        var emptyFile = FileChunkProto.newBuilder()
                .setFilename("sm/snapshot")
                .setFileDigest(ByteString.copyFrom(digest))
                .setDone(true);
        var request = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(from("n2"))
                .setLeaderTerm(1)
                .setLastRaftConfigurationLogEntryProto(configuration(40, peer("n1"), peer("n2"), peer("n4")))
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setRequestId("transfer")
                        .setTermIndex(SNAPSHOT.toProto())
                        .addFileChunks(emptyFile)
                        .setDone(true));
        return n1.server().installSnapshot(request.build()).getResult();
    }

    /** Implements only what Ratis requires to install one snapshot. */
    private static final class EmptySnapshotStateMachine extends BaseStateMachine {

        private volatile SnapshotInfo snapshot;

        @Override
        public LifeCycle.State getLifeCycleState() {
            return snapshot == null ? LifeCycle.State.PAUSED : LifeCycle.State.RUNNING;
        }

        @Override
        public void reinitialize() {
            setLastAppliedTermIndex(SNAPSHOT);
            snapshot = new FileListSnapshotInfo(List.of(), SNAPSHOT.getTerm(), SNAPSHOT.getIndex());
        }

        @Override
        public SnapshotInfo getLatestSnapshot() {
            return snapshot;
        }
    }
}
