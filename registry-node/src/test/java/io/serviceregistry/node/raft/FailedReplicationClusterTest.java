package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.testkit.Concurrently;
import io.serviceregistry.node.testkit.Fixtures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replication from the leader n1 to n2 fails. Like a busy leader, n1 is never idle for its maximum election timeout. */
class FailedReplicationClusterTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofMillis(300);

    private final List<TestRaftMember> running = new ArrayList<>();
    private final CompletableFuture<AppendEntriesRequestProto> afterFailure = new CompletableFuture<>();
    private TestRaftGroupConfig group;
    private Duration joinTimeout = TIMEOUT;

    @BeforeEach
    void createGroup(@TempDir Path directory) {
        group = new TestRaftGroupConfig(directory, 2);
    }

    @AfterEach
    void stop() {
        CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
        Concurrently.forEach(running, TestRaftMember::close);
    }

    @Test
    void aVoterWhoseAppenderFailsIsNotTreatedAsJoining() {
        start("n2", 2);
        TestRaftMember leader = start("n1", 2);
        leader.becomeLeader();

        failNextAppend();

        assertThat(afterFailure)
                .succeedsWithin(MAX_WAIT)
                .extracting(AppendEntriesRequestProto::getInitializing)
                .isEqualTo(false);
        assertThat(leader.propose(Fixtures.register("payments/p1"))).succeedsWithin(MAX_WAIT);
    }

    @Test
    void aJoiningNodeWhoseAppenderFailsDoesNotBecomeAVoter() {
        failNextAppend();

        assertThatJoinFails();
    }

    @Test
    void aJoinContinuesAfterItsAppenderHasFailed() {
        joinTimeout = MAX_WAIT.multipliedBy(2);
        start("n2", 0);
        TestRaftMember leader = start("n1", 1);
        leader.becomeLeader();
        failNextAppend();

        assertThat(leader.node().changeVoters(leader.node().members(), group.all()))
                .succeedsWithin(MAX_WAIT);
        assertThat(afterFailure).isCompleted();
    }

    @Test
    void theJoinOfADeadNodeTimesOut() {
        assertThatJoinFails();
    }

    private void assertThatJoinFails() {
        TestRaftMember leader = start("n1", 1);
        leader.becomeLeader();

        assertThat(leader.node().changeVoters(leader.node().members(), group.all()))
                .failsWithin(MAX_WAIT)
                .withThrowableOfType(ExecutionException.class);
        assertThat(leader.node().members()).extracting(ClusterMember::id).containsExactly("n1");
    }

    private void failNextAppend() {
        AtomicBoolean failed = new AtomicBoolean();
        CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (local, remote, arguments) -> {
            if (arguments[0] instanceof AppendEntriesRequestProto append && isOfThisGroup(append)) {
                if (failed.compareAndSet(false, true)) {
                    throw new IllegalStateException("injected failure");
                }
                afterFailure.complete(append);
            }
            return true;
        });
    }

    /** The injection point is global, and shared clusters may run in this JVM. */
    private boolean isOfThisGroup(AppendEntriesRequestProto append) {
        return append.getCommitInfosList().stream()
                .anyMatch(info -> info.getServer().getAddress().equals(group.address("n1")));
    }

    private TestRaftMember start(String nodeId, int voters) {
        RaftSettings settings = group.settings(nodeId, TIMEOUT, TIMEOUT.multipliedBy(2));
        RaftProperties properties = ManualElections.withoutRatisTimer(settings);
        RaftServerConfigKeys.setStagingTimeout(properties, ManualElections.millis(joinTimeout));
        TestRaftMember member = new TestRaftMember(
                ManualElections.withoutPromptElection(settings),
                group.all().subList(0, voters),
                RatisNode.guards(nodeId),
                properties);
        running.add(member);
        return member;
    }
}
