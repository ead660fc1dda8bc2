package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.config.Member;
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
final class RegistryGroup implements AutoCloseable {
    /** A timeout that is long enough for any expected event, even on a slow machine. */
    static final Duration LONG = Duration.ofSeconds(60);

    private static final Duration HAND_OVER = Duration.ofSeconds(3);

    private final RaftMembers members;
    private final Duration electionTimeoutMin;
    private final Duration electionTimeoutMax;
    private final CutLinks links = new CutLinks();
    private final ConcurrentMap<String, RegistryMember> running = new ConcurrentHashMap<>();

    /** Reserves addresses for the given number of members, without starting any. */
    RegistryGroup(Path directory, int members, Duration electionTimeoutMin, Duration electionTimeoutMax) {
        this.members = new RaftMembers(directory, members);
        this.electionTimeoutMin = electionTimeoutMin;
        this.electionTimeoutMax = electionTimeoutMax;
    }

    /** Starts the given number of initial voters. */
    void start(int voters) {
        List<Member> first = members.all().subList(0, voters);
        first.forEach(voter -> start(voter.id(), first, electionTimeoutMin, electionTimeoutMax));
    }

    /**
     * Starts the initial voters with n1 as the leader. Long timeouts make n1 slow to detect the loss of its majority, and the named
     * followers slow to detect the loss of their leader. This keeps short race windows open for the test.
     */
    void startSlow(int voters, String... patientFollowers) {
        Set<String> patient = Set.of(patientFollowers);
        List<Member> first = members.all().subList(0, voters);
        first.forEach(voter -> start(
                voter.id(),
                first,
                patient.contains(voter.id()) ? LONG : electionTimeoutMin,
                patient.contains(voter.id()) || voter.id().equals("n1") ? LONG.plusSeconds(1) : electionTimeoutMax));
        await().atMost(LONG).untilAsserted(() -> {
            running()
                    .filter(node -> node.member().leads() && !node.id().equals("n1"))
                    .forEach(node -> node.member().handOver("n1", HAND_OVER));
            assertThat(member("n1").member().leads()).isTrue();
        });
    }

    /** Starts a member that joins the group later. */
    void startJoining(String nodeId) {
        start(nodeId, List.of(), electionTimeoutMin, electionTimeoutMax);
    }

    private void start(String nodeId, List<Member> firstVoters, Duration timeoutMin, Duration timeoutMax) {
        List<ServerInterceptor> interceptors = List.of(new TermOrderGuard(), links.interceptor(nodeId));
        RaftSettings settings = members.settings(nodeId, timeoutMin, timeoutMax);
        RaftMember member = new RaftMember(settings, firstVoters, interceptors);
        running.put(nodeId, new RegistryMember(member, new InProcessPeers(nodeId, this)));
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
        List<Member> voters = members.all().stream()
                .filter(member -> ids.contains(member.id()))
                .toList();
        await().atMost(LONG).pollInterval(Duration.ofMillis(200)).untilAsserted(() -> {
            restartEnded(ids);
            // In the background: a removed leader closes itself under Ratis' lock, which can block a caller forever.
            running()
                    .map(RegistryMember::member)
                    .filter(RaftMember::leads)
                    .forEach(leader -> leader.background()
                            .execute(() ->
                                    leader.node().changeVoters(leader.node().members(), voters)));
            assertThat(running()
                            .filter(node -> node.member().leads())
                            .flatMap(node -> node.member().consensus().committedVoters().stream()))
                    .anySatisfy(committed -> assertThat(committed).containsExactlyInAnyOrderElementsOf(ids));
        });
    }

    private void restartEnded(Collection<String> ids) {
        List<String> ended = running()
                .filter(node -> node.member().hasEnded())
                .map(RegistryMember::id)
                .filter(ids::contains)
                .toList();
        for (String nodeId : ended) {
            stop(nodeId);
            startJoining(nodeId);
        }
    }

    CutLinks links() {
        return links;
    }

    /** Partitions a member from all others. */
    void isolate(String nodeId) {
        members.all().stream()
                .filter(other -> !other.id().equals(nodeId))
                .forEach(other -> links.cut(nodeId, other.id()));
    }

    /** Returns the running members. */
    Stream<RegistryMember> running() {
        return running.values().stream();
    }

    /** Returns a member, or null if it is not running. */
    @Nullable
    RegistryMember find(String nodeId) {
        return running.get(nodeId);
    }

    /** Returns a member that must be running. */
    RegistryMember member(String nodeId) {
        RegistryMember found = running.get(nodeId);
        if (found == null) {
            throw new IllegalArgumentException(nodeId + " does not run");
        }
        return found;
    }

    @Override
    public void close() {
        links.mend();
        Concurrently.forEach(running().toList(), RegistryMember::close);
    }
}
