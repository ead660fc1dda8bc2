package io.serviceregistry.node.replication.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.replication.PeerTransport.ReadIndexResult;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import io.serviceregistry.node.testkit.ManualPeers;
import io.serviceregistry.node.testkit.ManualScheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class ReadIndexHandlerTest {
    private static final long TERM = 7;
    private static final ReadIndexResult INDEX = new ReadIndexResult.Index(42);
    private static final ReadIndexResult RETRY = new ReadIndexResult.Retry();

    private final ManualPeers peers = new ManualPeers();
    private final ManualClock clock = new ManualClock();

    @Nested
    class Quorum {
        @Test
        void ofOneVoterIsTheLeader() {
            ManualConsensus leader = leaderAmong("n1");

            assertThat(request(leader, "n1")).isCompletedWithValue(INDEX);
        }

        @Test
        void ofTwoVotersIsBoth() {
            ManualConsensus leader = leaderAmong("n1", "n2");

            assertThat(request(leader, "n2")).isCompletedWithValue(INDEX);
            CompletableFuture<ReadIndexResult> own = request(leader, "n1");
            assertThat(own).isNotDone();
            answer(0, TERM);
            assertThat(own).isCompletedWithValue(INDEX);
        }

        @Test
        void ofThreeVotersIsTheLeaderAndTheCallerOrOneMore() {
            ManualConsensus leader = leaderAmong("n1", "n2", "n3");

            assertThat(request(leader, "n2")).isCompletedWithValue(INDEX);
            assertThat(peers.terms()).isEmpty();
            CompletableFuture<ReadIndexResult> own = request(leader, "n1");
            assertThat(peers.terms())
                    .extracting(ManualPeers.PeerRequest::nodeId)
                    .containsExactly("n2", "n3");
            assertThat(own).isNotDone();
            answer(1, TERM);
            assertThat(own).isCompletedWithValue(INDEX);
        }

        @Test
        void ofFourVotersIsThree() {
            ManualConsensus leader = leaderAmong("n1", "n2", "n3", "n4");

            CompletableFuture<ReadIndexResult> follower = request(leader, "n2");
            assertThat(follower).isNotDone();
            answer(0, TERM);
            assertThat(follower).isCompletedWithValue(INDEX);

            CompletableFuture<ReadIndexResult> own = request(leader, "n1");
            answer(2, TERM);
            assertThat(own).isNotDone();
            answer(3, TERM);
            assertThat(own).isCompletedWithValue(INDEX);
        }

        @Test
        void ofFiveVotersIsThree() {
            ManualConsensus leader = leaderAmong("n1", "n2", "n3", "n4", "n5");

            CompletableFuture<ReadIndexResult> follower = request(leader, "n2");
            assertThat(peers.terms()).hasSize(3);
            answer(2, TERM);
            assertThat(follower).isCompletedWithValue(INDEX);

            CompletableFuture<ReadIndexResult> own = request(leader, "n1");
            answer(3, TERM);
            assertThat(own).isNotDone();
            answer(6, TERM);
            assertThat(own).isCompletedWithValue(INDEX);
        }

        @Test
        void doesNotCountACallerThatIsNoVoter() {
            ManualConsensus leader = leaderAmong("n1", "n2", "n3");

            CompletableFuture<ReadIndexResult> learner = request(leader, "n9");

            assertThat(learner).isNotDone();
            answer(0, TERM);
            assertThat(learner).isCompletedWithValue(INDEX);
        }

        @Test
        void doesNotCountALeaderThatIsNoVoter() {
            ManualConsensus leader = leaderAmong("n2", "n3", "n4");

            CompletableFuture<ReadIndexResult> follower = request(leader, "n2");

            assertThat(follower).isNotDone();
            answer(0, TERM);
            assertThat(follower).isCompletedWithValue(INDEX);
        }
    }

    @Nested
    class RetryResponses {
        @Test
        void retriesIfOtherTermsAndTimeoutsRuleOutAMajority() {
            ManualConsensus leader = leaderAmong("n1", "n2", "n3", "n4", "n5");
            CompletableFuture<ReadIndexResult> own = request(leader, "n1");

            answer(0, TERM);
            answer(1, TERM + 1);
            peers.terms().get(2).response().completeExceptionally(new TimeoutException());
            assertThat(own).isNotDone();
            answer(3, TERM + 1);

            assertThat(own).isCompletedWithValue(RETRY);
        }

        @Test
        void retriesIfAVoterHasALowerTerm() {
            ManualConsensus leader = leaderAmong("n1", "n2");
            CompletableFuture<ReadIndexResult> own = request(leader, "n1");

            answer(0, TERM - 1);

            assertThat(own).isCompletedWithValue(RETRY);
        }

        @Test
        void retriesIfTheOnlyRespondingVoterHasAHigherTerm() {
            ManualConsensus leader = leaderAmong("n1", "n2", "n3");
            CompletableFuture<ReadIndexResult> own = request(leader, "n1");

            answer(0, TERM + 1);
            peers.terms().get(1).response().completeExceptionally(new TimeoutException());

            assertThat(own).isCompletedWithValue(RETRY);
        }

        @Test
        void retriesForATermThatTheNodeDoesNotLead() {
            ManualConsensus leader = leaderAmong("n1");

            assertThat(requestAt(leader, TERM - 1)).isCompletedWithValue(RETRY);
            assertThat(requestAt(leader, TERM + 1)).isCompletedWithValue(RETRY);
        }

        @Test
        void retriesIfTheLeaderIsNotReady() {
            assertThat(request(new ManualConsensus("n1", "n1").becomeUnreadyLeader(TERM), "n1"))
                    .isCompletedWithValue(RETRY);
        }

        @Test
        void retriesIfTheLeaderIsReadyOnlyForAnOlderTerm() {
            ManualConsensus leader = leaderAmong("n1");
            leader.setTerm(TERM + 1);

            assertThat(requestAt(leader, TERM + 1)).isCompletedWithValue(RETRY);
        }

        @Test
        void retriesIfTheLeadersStateHasDiverged() {
            ManualConsensus leader = leaderAmong("n1");
            leader.isTrusted(false);

            assertThat(request(leader, "n1")).isCompletedWithValue(RETRY);
        }

        @Test
        void retriesIfTheLeaderIsDeposedButItsTermIsUnchanged() {
            ManualConsensus leader = leaderAmong("n1");
            leader.stepDown();

            assertThat(request(leader, "n1")).isCompletedWithValue(RETRY);
        }
    }

    @Test
    void returnsTheCommitIndexFromBeforeTheQuorumCheck() {
        ManualConsensus leader = leaderAmong("n1", "n2", "n3");
        CompletableFuture<ReadIndexResult> own = request(leader, "n1");

        leader.setCommitIndex(99);
        answer(0, TERM);

        assertThat(own).isCompletedWithValue(INDEX);
    }

    @Test
    void requiresALogBarrierDuringAMembershipChange() {
        ManualConsensus leader = leaderAmong("n1");
        leader.startMembershipChange();

        assertThat(request(leader, "n1")).isCompletedWithValue(new ReadIndexResult.UseLogBarrier());
    }

    @Nested
    class QueriedVoters {
        private final ReadIndexHandler leader = handlerFor(leaderAmong("n1", "n2", "n3"));

        @Test
        void queriesOnlyAsManyVotersAsTheMajorityNeeds() {
            CompletableFuture<ReadIndexResult> own = leader.readIndex("n1", TERM);
            answer(0, TERM);
            clock.advance(ReadIndexHandler.BROADCAST_DELAY);

            assertThat(own).isCompletedWithValue(INDEX);
            assertThat(peers.terms()).hasSize(1);
        }

        @Test
        void queriesAllVotersAfterAFailure() {
            CompletableFuture<ReadIndexResult> own = leader.readIndex("n1", TERM);
            peers.terms().get(0).response().completeExceptionally(new TimeoutException());
            assertThat(peers.terms()).as("without a delay").hasSize(2);
            clock.advance(ReadIndexHandler.BROADCAST_DELAY);
            answer(1, TERM);

            assertThat(own).isCompletedWithValue(INDEX);
            assertThat(peers.terms())
                    .extracting(ManualPeers.PeerRequest::nodeId)
                    .containsExactly("n2", "n3");
        }

        @Test
        void prefersTheVotersThatConfirmedLast() {
            var first = leader.readIndex("n1", TERM);
            clock.advance(ReadIndexHandler.BROADCAST_DELAY);
            answer(1, TERM);
            var second = leader.readIndex("n1", TERM);

            assertThat(first).isCompletedWithValue(INDEX);
            assertThat(peers.terms())
                    .extracting(ManualPeers.PeerRequest::nodeId)
                    .containsExactly("n2", "n3", "n3");
            answer(0, TERM);
            assertThat(second)
                    .as("a late response to an earlier read does not count")
                    .isNotDone();
        }
    }

    /** Requests a read index, and advances the clock until all voters have been queried. */
    private CompletableFuture<ReadIndexResult> request(ManualConsensus leader, String callerId) {
        CompletableFuture<ReadIndexResult> answer = handlerFor(leader).readIndex(callerId, TERM);
        clock.advance(ReadIndexHandler.BROADCAST_DELAY);
        return answer;
    }

    private CompletableFuture<ReadIndexResult> requestAt(ManualConsensus leader, long term) {
        return handlerFor(leader).readIndex("n1", term);
    }

    private ReadIndexHandler handlerFor(ManualConsensus leader) {
        return new ReadIndexHandler(leader, peers, Duration.ofMillis(200), clock, new ManualScheduler(clock));
    }

    private void answer(int index, long term) {
        peers.terms().get(index).response().complete(term);
    }

    private static ManualConsensus leaderAmong(String... voters) {
        ManualConsensus leader = new ManualConsensus("n1", voters).becomeLeader(TERM);
        leader.setCommitIndex(42);
        return leader;
    }
}
