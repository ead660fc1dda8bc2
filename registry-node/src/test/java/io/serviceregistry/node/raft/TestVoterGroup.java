package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import io.serviceregistry.node.testkit.Concurrently;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/** A group of real members n1, n2 and so on, which a test can partition and reconfigure. Thread-safe. */
final class TestVoterGroup implements AutoCloseable {
    /** A timeout that is long enough for any expected event, even on a slow machine. */
    static final Duration LONG = Duration.ofSeconds(60);

    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

    private final TestRaftGroupConfig members;
    private final Duration electionTimeoutMin;
    private final Duration electionTimeoutMax;
    private final NetworkPartitions links = new NetworkPartitions();
    private final ConcurrentMap<String, TestVoter> running = new ConcurrentHashMap<>();

    /** Reserves addresses for the given number of members, without starting any. */
    TestVoterGroup(Path directory, int members, Duration electionTimeoutMin, Duration electionTimeoutMax) {
        this.members = new TestRaftGroupConfig(directory, members);
        this.electionTimeoutMin = electionTimeoutMin;
        this.electionTimeoutMax = electionTimeoutMax;
    }

    /** Starts the given number of initial voters. */
    void start(int voters) {
        List<ClusterMember> first = members.all().subList(0, voters);
        first.forEach(voter -> start(voter.id(), first, electionTimeoutMin, electionTimeoutMax));
    }

    /**
     * Starts the initial voters with n1 as the leader. Long timeouts make n1 slow to detect the loss of its majority, and the named
     * followers slow to detect the loss of their leader. This keeps short race windows open for the test.
     */
    void startSlow(int voters, String... slowFollowers) {
        Set<String> slow = Set.of(slowFollowers);
        List<ClusterMember> first = members.all().subList(0, voters);
        first.forEach(voter -> start(
                voter.id(),
                first,
                slow.contains(voter.id()) ? LONG : electionTimeoutMin,
                slow.contains(voter.id()) || voter.id().equals("n1") ? LONG.plusSeconds(1) : electionTimeoutMax));
        await().atMost(LONG).untilAsserted(() -> {
            running()
                    .filter(node -> node.member().isReadyLeader() && !node.id().equals("n1"))
                    .forEach(node -> node.member().transferLeadership("n1", TRANSFER_TIMEOUT));
            assertThat(member("n1").member().isReadyLeader()).isTrue();
        });
    }

    /** Starts a member that joins the group later. */
    void startJoining(String nodeId) {
        start(nodeId, List.of(), electionTimeoutMin, electionTimeoutMax);
    }

    private void start(String nodeId, List<ClusterMember> firstVoters, Duration timeoutMin, Duration timeoutMax) {
        List<ServerInterceptor> interceptors = List.of(new AppendVoteOrderGuard(), links.interceptor(nodeId));
        RaftSettings settings = members.settings(nodeId, timeoutMin, timeoutMax);
        TestRaftMember member = new TestRaftMember(settings, firstVoters, interceptors);
        running.put(nodeId, new TestVoter(member, new InProcessPeers(nodeId, this)));
    }

    /** Stops a member, and removes it from the running ones. */
    void stop(String nodeId) {
        member(nodeId).close();
        running.remove(nodeId);
    }

    /**
     * Changes the voters through the current leader, retrying until the change is committed. Restarts new voters that have closed
     * meanwhile, as a supervisor would: Ratis closes a joining member that misses the leader's heartbeats.
     */
    void changeVoters(Collection<String> ids) {
        List<ClusterMember> voters = members.all().stream()
                .filter(member -> ids.contains(member.id()))
                .toList();
        await().atMost(LONG).pollInterval(Duration.ofMillis(200)).untilAsserted(() -> {
            restartClosed(ids);
            // In the background: a removed leader closes itself under Ratis' lock, which can block a caller forever.
            running()
                    .map(TestVoter::member)
                    .filter(TestRaftMember::isReadyLeader)
                    .forEach(leader -> leader.background()
                            .execute(() ->
                                    leader.node().changeVoters(leader.node().members(), voters)));
            assertThat(running()
                            .filter(node -> node.member().isReadyLeader())
                            .flatMap(node -> node.member().consensus().committedVoters().stream()))
                    .anySatisfy(committed -> assertThat(committed).containsExactlyInAnyOrderElementsOf(ids));
        });
    }

    private void restartClosed(Collection<String> ids) {
        List<String> closed = running()
                .filter(node -> node.member().isClosed())
                .map(TestVoter::id)
                .filter(ids::contains)
                .toList();
        for (String nodeId : closed) {
            stop(nodeId);
            startJoining(nodeId);
        }
    }

    NetworkPartitions links() {
        return links;
    }

    /** Partitions a member from all others. */
    void isolate(String nodeId) {
        members.all().stream()
                .filter(other -> !other.id().equals(nodeId))
                .forEach(other -> links.block(nodeId, other.id()));
    }

    /** Returns the running members. */
    Stream<TestVoter> running() {
        return running.values().stream();
    }

    /** Returns a member, or null if it is not running. */
    @Nullable
    TestVoter find(String nodeId) {
        return running.get(nodeId);
    }

    /** Returns a member that must be running. */
    TestVoter member(String nodeId) {
        TestVoter found = running.get(nodeId);
        if (found == null) {
            throw new IllegalArgumentException(nodeId + " does not run");
        }
        return found;
    }

    @Override
    public void close() {
        links.heal();
        Concurrently.forEach(running().toList(), TestVoter::close);
    }
}
