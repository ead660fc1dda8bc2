package io.serviceregistry.node.raft;

import static io.serviceregistry.node.raft.RaftMessageDelayer.entriesFrom;
import static io.serviceregistry.node.raft.RaftMessageDelayer.heartbeatsFrom;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reproduces a Ratis defect that violates AckedMeansDurable: a follower checks the term of an entry, is paused before appending it, votes
 * for a candidate that lacks the entry, and then acknowledges the entry to the former leader.
 *
 * <p>n1 is the leader and has a long timeout, n2 is the paused follower, and n3 is the candidate. Messages between n1 and n3, and n1's
 * heartbeats to n2, are delayed but never lost.
 */
class AppendWhileVotingClusterTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

    @TempDir
    private Path directory;

    private final RaftMessageDelayer toLeader = new RaftMessageDelayer();
    private final RaftMessageDelayer toFollower = new RaftMessageDelayer();
    private final RaftMessageDelayer toCandidate = new RaftMessageDelayer();
    private final LogAppendPauser pause = new LogAppendPauser();
    private List<TestRaftMember> members = List.of();

    @AfterEach
    void close() {
        pause.close();
        Stream.of(toLeader, toFollower, toCandidate).forEach(RaftMessageDelayer::releaseAll);
        Concurrently.forEach(members, TestRaftMember::close);
    }

    @Test
    void aVoteDuringAnAppendLosesAnAcknowledgedWriteWithoutTheGuard() {
        start(List.of());
        CompletableFuture<CommandResult> write = voteWhileAppending();
        TestRaftMember candidate = members.get(2);

        assertThat(candidate.consensus().role()).isEqualTo(Role.LEADER);
        eventually(() -> assertThat(write).isCompleted());
        toFollower.releaseAll();
        eventually(() -> assertThat(candidate.isReadyLeader()).isTrue());

        CompletableFuture<CommandResult> later = candidate.propose(Fixtures.register("payments/later"));
        eventually(() -> assertThat(later).isCompleted());
        assertThat(candidate.hasInstance("payments/acknowledged"))
                .as("the acknowledged write at the new leader, at whose index another entry is committed")
                .isFalse();
    }

    @Test
    void theGuardOrdersTheAppendBeforeTheVoteAndTheWriteSurvives() {
        start(List.of(new AppendVoteOrderGuard()));
        CompletableFuture<CommandResult> write = voteWhileAppending();

        eventually(() -> assertThat(write).isCompleted());
        Stream.of(toLeader, toFollower, toCandidate).forEach(RaftMessageDelayer::releaseAll);
        eventually(() -> assertThat(members).anyMatch(member -> member.isReadyLeader() && member != members.get(0)));
        eventually(() -> assertThat(members).allMatch(member -> member.hasInstance("payments/acknowledged")));
    }

    private void start(List<ServerInterceptor> guardOfFollower) {
        TestRaftGroupConfig group = new TestRaftGroupConfig(directory, 3);
        Duration min = Duration.ofMillis(1_000); // heartbeats are sent at half this interval
        Duration max = Duration.ofMillis(1_300);
        List<ServerInterceptor> follower = Stream.concat(
                        Stream.of(pause), Stream.concat(guardOfFollower.stream(), Stream.of(toFollower)))
                .toList();
        members = List.of(
                new TestRaftMember(group.settings("n1", min, LONG), List.of(toLeader)),
                new TestRaftMember(group.settings("n2", min, max), follower),
                new TestRaftMember(group.settings("n3", min, max), List.of(toCandidate)));
        eventually(() -> {
            members.stream()
                    .skip(1)
                    .filter(TestRaftMember::isReadyLeader)
                    .forEach(member -> member.transferLeadership("n1", TRANSFER_TIMEOUT));
            assertThat(members.get(0).isReadyLeader())
                    .as("n1 leads, of %s", members)
                    .isTrue();
        });
        CompletableFuture<CommandResult> before = members.get(0).propose(Fixtures.register("payments/before"));
        eventually(() -> assertThat(before).isCompleted());
        eventually(() -> assertThat(members).allMatch(member -> member.hasInstance("payments/before")));
    }

    /** Runs the scenario until the paused append has resumed, and returns the result of the write. */
    private CompletableFuture<CommandResult> voteWhileAppending() {
        TestRaftMember leader = members.get(0);
        TestRaftMember candidate = members.get(2);
        long term = leader.consensus().term();
        Predicate<Object> votes = toFollower.hold(votesFor("n3"));
        toFollower.hold(heartbeatsFrom("n1"));
        toFollower.hold(entriesFrom("n3"));
        toLeader.hold(votesFor("n3"));
        toLeader.hold(heartbeatsFrom("n3").or(entriesFrom("n3")));
        toCandidate.hold(heartbeatsFrom("n1").or(entriesFrom("n1")));

        pause.arm();
        CompletableFuture<CommandResult> write = leader.propose(Fixtures.register("payments/acknowledged"));
        eventually(() -> assertThat(pause.isReached()).isTrue());
        assertThat(write).isNotDone();

        toFollower.release(votes);
        // The candidate has either won, or timed out and started another election in the next term.
        eventually(() -> assertThat(candidate.consensus().role() == Role.LEADER
                        || candidate.consensus().term() > term + 1)
                .isTrue());
        assertThat(write).isNotDone();
        pause.resume();
        return write;
    }

    private static void eventually(org.awaitility.core.ThrowingRunnable assertion) {
        await().atMost(LONG).untilAsserted(assertion);
    }
}
