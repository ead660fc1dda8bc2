package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.MembershipRejectedException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.testkit.Concurrently;
import io.serviceregistry.node.testkit.Fixtures;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that administrative requests never block the caller, and that definite rejections are distinguished from indeterminate outcomes.
 */
class RatisAdminRequestsClusterTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);
    private static final int SNAPSHOT_ENTRIES = 5;

    /** Time after a snapshot by which the first log purge has been requested. */
    private static final Duration PURGED_BY = Duration.ofMillis(1_500);

    @TempDir
    private Path directory;

    private final List<TestRaftMember> running = new ArrayList<>();

    @AfterEach
    void stop() {
        Concurrently.forEach(running, TestRaftMember::close);
    }

    @Test
    void theTimerIsNotBlockedWhileAVoteIsWritten() {
        TestRaftMember n1 = start(new TestRaftGroupConfig(directory, 1), "n1");
        n1.becomeLeader();
        await().atMost(MAX_WAIT).untilAsserted(() -> {
            register(n1, 1);
            assertThat(n1.node().snapshotIndex()).isPositive();
        });
        register(n1, 2); // Ratis purges only if entries were applied after the snapshot
        synchronized (n1.node().division()) { // as Ratis does during a slow write of its vote
            n1.timer().execute(() -> n1.transferLeadership("n1", Duration.ofSeconds(1)));
            Future<?> later = n1.timer().schedule(() -> {}, PURGED_BY.toMillis(), TimeUnit.MILLISECONDS);
            assertThat(later).succeedsWithin(MAX_WAIT);
        }
    }

    @Test
    void rejectsChangesAndTransfersDuringAMembershipChange() {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 3);
        TestRaftMember n1 = start(members, "n1", 1);
        n1.becomeLeader();
        List<ClusterMember> present = n1.node().members();
        CompletableFuture<Void> n2Joins =
                n1.node().changeVoters(present, members.all().subList(0, 2)); // n2 is down

        assertFailure(n1.node()
                        .changeVoters(
                                present,
                                List.of(members.all().get(0), members.all().get(2))))
                .isInstanceOf(MembershipRejectedException.class)
                .hasMessage("another membership change is in progress");
        assertFailure(n1.transferLeadership("n2", MAX_WAIT))
                .isInstanceOf(MembershipRejectedException.class)
                .hasMessageStartingWith("the leadership transfer was rejected: ");
        assertThat(n2Joins).isNotDone();
    }

    @Test
    void rejectsAChangeBasedOnAStaleMembership() {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 3);
        TestRaftMember n1 = start(members, "n1", 1);
        n1.becomeLeader();
        assertFailure(n1.node().changeVoters(members.all().subList(0, 2), members.all()))
                .isInstanceOf(MembershipRejectedException.class)
                .hasMessage("the membership has changed since it was read");
    }

    @Test
    void aTransferThatTimesOutIsIndeterminate() {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 3); // n3 is down
        TestRaftMember leader = start(members, "n1");
        TestRaftMember follower = start(members, "n2");
        leader.becomeLeader();

        assertFailure(leader.transferLeadership("n3", Duration.ofMillis(100)))
                .isInstanceOf(IndeterminateOutcomeException.class);
        assertFailure(follower.transferLeadership("n3", MAX_WAIT)).isInstanceOf(NotProposedException.class);
    }

    @Test
    void aStartedRequestIsIndeterminateEvenIfItsReplyIsReadLate() {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 4); // n3 is down, and n4 is not a member
        TestRaftMember leader = start(members, "n1", 3);
        TestRaftMember follower = start(members, "n2", 3);
        leader.becomeLeader();
        List<ClusterMember> present = leader.node().members();

        assertFailure(stalling(leader, () -> {}).transferLeadership(RaftPeerId.valueOf("n3"), Duration.ofMillis(100)))
                .isInstanceOf(IndeterminateOutcomeException.class);
        assertFailure(stalling(follower, () -> {}).changeVoters(present, members.all()))
                .isInstanceOf(NotProposedException.class);

        Runnable deposed = () -> assertThat(leader.node().stepDown(MAX_WAIT)).succeedsWithin(MAX_WAIT);
        assertFailure(stalling(leader, deposed).changeVoters(present, members.all()))
                .isInstanceOf(IndeterminateOutcomeException.class);
    }

    /**
     * Returns a request sender whose thread stalls after each call into Ratis, until {@code meanwhile} has run and the reply is complete.
     */
    private static RatisAdminRequests stalling(TestRaftMember member, Runnable meanwhile) {
        RaftServer.Division division = member.node().division();
        InvocationHandler stalls = (proxy, method, arguments) -> {
            Object result = method.invoke(division.getRaftServer(), arguments);
            if (result instanceof CompletableFuture<?> response) {
                meanwhile.run();
                assertThat(response.handle((reply, failure) -> true)).succeedsWithin(MAX_WAIT);
            }
            return result;
        };
        RaftServer server = (RaftServer)
                Proxy.newProxyInstance(RaftServer.class.getClassLoader(), new Class<?>[] {RaftServer.class}, stalls);
        return new RatisAdminRequests(server, division.getMemberId().getGroupId(), Runnable::run);
    }

    private static AbstractThrowableAssert<?, ?> assertFailure(CompletableFuture<Void> request) {
        return assertThat(request.handle((done, failure) -> failure))
                .succeedsWithin(MAX_WAIT, InstanceOfAssertFactories.THROWABLE)
                .cause();
    }

    private TestRaftMember start(TestRaftGroupConfig members, String id) {
        return start(members, id, members.all().size());
    }

    private TestRaftMember start(TestRaftGroupConfig members, String id, int voters) {
        RaftSettings settings = members.settings(id, Duration.ofMillis(200), Duration.ofMillis(400), SNAPSHOT_ENTRIES);
        TestRaftMember member =
                TestRaftMember.withManualElections(settings, members.all().subList(0, voters), RatisNode.guards(id));
        running.add(member);
        return member;
    }

    private static void register(TestRaftMember member, int number) {
        assertThat(member.propose(Fixtures.register("payments/i" + number))).succeedsWithin(MAX_WAIT);
    }
}
