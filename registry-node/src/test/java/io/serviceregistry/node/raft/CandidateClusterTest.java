package io.serviceregistry.node.raft;

import static io.serviceregistry.node.raft.RaftMessageDelayer.entriesFrom;
import static io.serviceregistry.node.raft.RaftMessageDelayer.heartbeatsFrom;
import static io.serviceregistry.node.raft.RaftMessageDelayer.preVotesFor;
import static io.serviceregistry.node.raft.RaftMessageDelayer.votesFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.testkit.Concurrently;
import io.serviceregistry.node.testkit.Fixtures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests AckedMeansDurable for a node that becomes a candidate between the term check of an entry and its append.
 *
 * <p>n1 is the leader, n2 the follower that becomes a candidate, and n3 a voter. The test controls when each starts an election.
 */
class CandidateClusterTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration NEVER = Duration.ofHours(10);
    private static final Duration SOON = Duration.ofMillis(100);
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    @TempDir
    private Path directory;

    private final RaftMessageDelayer toLeader = new RaftMessageDelayer();
    private final RaftMessageDelayer toFollower = new RaftMessageDelayer();
    private final RaftMessageDelayer toVoter = new RaftMessageDelayer();
    private final ThreadPausePoint pause = new ThreadPausePoint();
    private final ReentrantLock order = new ReentrantLock(true);
    private final List<TestRaftMember> members = new ArrayList<>();

    @AfterEach
    void close() {
        pause.resume();
        Stream.of(toLeader, toFollower, toVoter).forEach(RaftMessageDelayer::releaseAll);
        Concurrently.forEach(members, TestRaftMember::close);
    }

    /** The leader is briefly unresponsive, and sends an entry during the follower's pre-vote. */
    @Test
    void aPromptElectionWaitsForTheAppendAndTheWriteSurvives() {
        TermCheckPauser paused = new TermCheckPauser(pause);
        start(NEVER, List.of(paused, new AppendVoteOrderGuard(order), toFollower));
        TestRaftMember leader = members.get(0);
        TestRaftMember follower = members.get(1);
        paused.attachTo(follower);
        toLeader.hold(votesFor("n2"));
        toVoter.hold(heartbeatsFrom("n1").or(entriesFrom("n1")));
        Predicate<Object> votes = toVoter.hold(votesFor("n2"));
        Predicate<Object> entries = toFollower.hold(entriesFrom("n1"));
        toFollower.hold(heartbeatsFrom("n1"));
        eventually(() -> assertThat(toVoter.isHolding(votes)).isTrue());

        pause.arm();
        CompletableFuture<CommandResult> write = leader.propose(Fixtures.register("payments/late"));
        toFollower.release(entries);
        eventually(() -> assertThat(pause.isReached()).isTrue());
        toVoter.release(votes);
        eventually(() -> assertThat(order.hasQueuedThreads() || follower.isReadyLeader())
                .as("it has its majority")
                .isTrue());
        assertThat(follower.consensus().role()).isEqualTo(Role.FOLLOWER);
        pause.resume();

        assertThat(write).succeedsWithin(LONG);
        Stream.of(toLeader, toFollower, toVoter).forEach(RaftMessageDelayer::releaseAll);
        eventually(() -> assertThat(members).allMatch(member -> member.hasInstance("payments/late")));
    }

    @Test
    void aCandidateVotesForItselfOnlyWhenNoAppendIsInProgress() {
        order.lock(); // simulates an append in progress
        try {
            TestRaftMember alone = member(
                    new TestRaftGroupConfig(directory, 1), "n1", SOON, NEVER, List.of(new AppendVoteOrderGuard(order)));
            eventually(() -> assertThat(order.hasQueuedThreads() || alone.isReadyLeader())
                    .as("it has stood")
                    .isTrue());
            assertThat(alone.consensus().role()).isEqualTo(Role.CANDIDATE);
        } finally {
            order.unlock();
        }
        eventually(() -> assertThat(members.get(0).isReadyLeader()).isTrue());
    }

    /** Without this, a restarted node could vote for a third candidate in the same term. */
    @Test
    void aCandidateThatVotesForAnotherWhileItWaitsKeepsThatVote() throws Exception {
        TestRaftGroupConfig group = new TestRaftGroupConfig(directory, 3);
        RaftStorageMetadata vote = RaftStorageMetadata.valueOf(7, RaftPeerId.valueOf("n2"));
        order.lock(); // simulates the lock held by the vote request
        try (FakeRaftMembers others = new FakeRaftMembers(group, "n1")) {
            RaftServer.Division division = member(group, "n1", SOON, NEVER, List.of(new AppendVoteOrderGuard(order)))
                    .node()
                    .division();
            eventually(() -> assertThat(order.hasQueuedThreads()).isTrue());

            division.getRaftServer()
                    .requestVote(others.voteRequest(vote.getTerm())); // returns when the candidacy is over

            assertThat(division.getRaftStorage().getMetadataFile().getMetadata())
                    .isEqualTo(vote);
        } finally {
            order.unlock();
        }
    }

    @Test
    void aCandidateWithoutResponsesFallsBackToAPreVote() {
        start(ELECTION_TIMEOUT.multipliedBy(2), List.of(toFollower));
        toLeader.hold(votesFor("n2"));
        toVoter.hold(votesFor("n2"));
        CompletableFuture<Void> handOver = members.get(0).transferLeadership("n2", ELECTION_TIMEOUT);

        eventually(() -> assertThat(toVoter.isHolding(votesFor("n2"))).isTrue());
        eventually(() -> assertThat(toVoter.isHolding(preVotesFor("n2"))).isTrue());
        assertThat(handOver).failsWithin(LONG);
    }

    @Test
    void becomingLeaderWithoutACandidacyIsFatal() {
        TestRaftMember member = member(new TestRaftGroupConfig(directory, 3), "n1", NEVER, NEVER, List.of());
        RaftServer.Division division = member.node().division();

        division.getStateMachine().event().notifyLeaderChanged(division.getMemberId(), division.getId());

        assertThat(member.faults()).singleElement().asString().contains("became the leader of term 0");
    }

    private void start(Duration followersTimeout, List<ServerInterceptor> follower) {
        TestRaftGroupConfig group = new TestRaftGroupConfig(directory, 3);
        TestRaftMember n2 = member(group, "n2", NEVER, followersTimeout, follower);
        TestRaftMember n3 = member(group, "n3", NEVER, NEVER, List.of(toVoter));
        // Started last: n1 runs only one election, and needs the votes of the others.
        TestRaftMember n1 = member(group, "n1", SOON, NEVER, List.of(toLeader));
        members.sort((one, other) ->
                one.consensus().nodeId().compareTo(other.consensus().nodeId()));
        eventually(() -> assertThat(n1.isReadyLeader()).isTrue());
        assertThat(n1.propose(Fixtures.register("payments/before"))).succeedsWithin(LONG);
        eventually(() -> assertThat(List.of(n2, n3)).allMatch(member -> member.hasInstance("payments/before")));
    }

    /**
     * Starts a member. Only n2 starts a prompt election, after one second without leader contact.
     *
     * @param first Ratis' timeout for the first election
     * @param later Ratis' maximum timeout for later elections
     */
    private TestRaftMember member(
            TestRaftGroupConfig group,
            String id,
            Duration first,
            Duration later,
            List<ServerInterceptor> interceptors) {
        RaftSettings settings =
                group.settings(id, ELECTION_TIMEOUT, id.equals("n2") ? ELECTION_TIMEOUT.plus(SOON) : NEVER);
        RaftProperties properties = RatisProperties.of(settings);
        Rpc.setTimeoutMax(properties, millis(later));
        Rpc.setFirstElectionTimeoutMin(properties, millis(first));
        Rpc.setFirstElectionTimeoutMax(properties, millis(first.plus(SOON)));
        Rpc.setRequestTimeout(properties, millis(LONG)); // a delayed response must not time out
        TestRaftMember member = new TestRaftMember(settings, settings.members(), interceptors, properties);
        members.add(member);
        return member;
    }

    private static TimeDuration millis(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void eventually(org.awaitility.core.ThrowingRunnable assertion) {
        await().atMost(LONG).untilAsserted(assertion);
    }
}
