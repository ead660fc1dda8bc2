package io.serviceregistry.node.raft.upstream;

import static io.serviceregistry.node.raft.upstream.PlainRatisServer.entry;
import static io.serviceregistry.node.raft.upstream.PlainRatisServer.fixed;
import static io.serviceregistry.node.raft.upstream.PlainRatisServer.from;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.LongForm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Future;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A follower acknowledges an entry after it has voted for a candidate that lacks the entry.
 *
 * <p><b>Version.</b> Ratis 3.3.1.
 *
 * <p><b>Steps.</b> n1 is a candidate of term 1 and waits for votes. n2 wins that term and sends an entry. After n1 has checked the term
 * of that request, n3 requests a vote for term 2 with a log that lacks the entry.
 *
 * <p><b>Expected.</b> n1 rejects either the entry or the vote request.
 *
 * <p><b>Actual.</b> n1 grants the vote, then appends the entry and responds to n2 with SUCCESS.
 *
 * <p><b>Consequence.</b> n2 has a majority for the entry and commits it. n3 has a majority of votes and overwrites it, so an acknowledged
 * write is lost.
 *
 * <p><b>Cause.</b> {@code RaftServerImpl.appendEntriesAsync} checks the term under the division lock, but appends after releasing it. In
 * between, {@code requestVote} compares logs without the entry. Every follower has this window. On a former candidate,
 * {@code future.join()} extends it by up to an election timeout.
 *
 * <p><b>Suggested fix.</b> Make the term check and the append to the in-memory log atomic with respect to {@code requestVote} and
 * {@code ServerState.initElection}. Checking the term again before the response is not enough, because the late append can truncate
 * entries of the new leader.
 */
@LongForm
class RatisVoteDuringAppendClusterTest {

    @TempDir
    private Path directory;

    @Test
    void bothTheEntryAndTheVoteRequestSucceed() throws Exception {
        try (var n1 = new PlainRatisServer(directory);
                var delay = new DelayedVoteRequests(n1)) {
            Future<AppendResult> append = delay.stepDownFor(() -> n1.append(1, entry(1, 0)));

            boolean granted = delay.releaseAfter(() -> requestVote(n1));

            assertThat(new Outcome(append.get(), granted))
                    .as(fixed("the ordering of appends in AppendVoteOrderGuard, TermAndVoteFile and CandidacyPeriod"))
                    .isEqualTo(new Outcome(AppendResult.SUCCESS, true));
        }
    }

    @Test
    void controlAVoteRequestAfterTheAppendIsRejected() throws Exception {
        try (var n1 = new PlainRatisServer(directory);
                var delay = new DelayedVoteRequests(n1)) {
            Future<AppendResult> append = delay.stepDownFor(() -> n1.append(1, entry(1, 0)));
            delay.release();

            assertThat(append.get()).isEqualTo(AppendResult.SUCCESS);
            assertThat(requestVote(n1)).isFalse();
        }
    }

    @Test
    void controlAnAppendAfterTheVoteIsRejected() throws IOException {
        try (var n1 = new PlainRatisServer(directory)) {
            assertThat(requestVote(n1)).isTrue();
            assertThat(n1.append(1, entry(1, 0))).isEqualTo(AppendResult.NOT_LEADER);
        }
    }

    private static boolean requestVote(PlainRatisServer n1) throws IOException {
        var request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(from("n3"))
                .setCandidateTerm(2)
                .setCandidateLastEntry(PlainRatisServer.EMPTY_LOG.toProto());
        return n1.server().requestVote(request.build()).getServerReply().getSuccess();
    }

    private record Outcome(AppendResult append, boolean voteGranted) {}
}
