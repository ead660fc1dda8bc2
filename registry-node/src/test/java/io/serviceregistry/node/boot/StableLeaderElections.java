package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.raft.ManualElections;
import io.serviceregistry.node.raft.RaftDependencies;
import io.serviceregistry.node.raft.RaftSettings;
import io.serviceregistry.node.raft.RatisNode;
import io.serviceregistry.node.replication.ConsensusView;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Controls the elections of an in-process cluster, for tests that are not about elections. Members start an election, in turn, only if
 * there is no leader, so a leader remains until it transfers leadership or stops, even on a busy machine. Thread-safe.
 */
final class StableLeaderElections implements AutoCloseable {
    private static final long POLL_MILLIS = 50;

    /** Number of polls to wait for an election or a leadership transfer to finish before the next member becomes a candidate. */
    private static final int POLLS_PER_CANDIDATE = 10;

    private final Map<String, RatisNode> members = new ConcurrentSkipListMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "elections");
        thread.setDaemon(true);
        return thread;
    });
    private int pollsWithoutLeader;
    private int turn;

    StableLeaderElections() {
        var unused = timer.scheduleWithFixedDelay(this::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Creates the Raft member of a starting node. */
    RatisNode member(RaftSettings settings, RaftDependencies surroundings) throws IOException {
        RatisNode member = ManualElections.member(settings, surroundings);
        members.put(settings.nodeId(), member);
        return member;
    }

    /** Waits until one of the given nodes is leader and the others follow it. */
    void awaitLeaderAmong(List<String> ids) {
        await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            List<ConsensusView> views = members.values().stream()
                    .map(RatisNode::consensus)
                    .filter(view -> ids.contains(view.nodeId()))
                    .toList();
            assertThat(views)
                    .as("one of %s leads", ids)
                    .anyMatch(leader -> leader.isLeaderReady()
                            && views.stream().allMatch(view -> view.leaderId().equals(leader.leaderId())));
        });
    }

    private void poll() {
        List<RatisNode> alive =
                members.values().stream().filter(RatisNode::isAlive).toList();
        if (alive.isEmpty() || alive.stream().anyMatch(ManualElections::isLeader)) {
            pollsWithoutLeader = 0;
        } else if (++pollsWithoutLeader % POLLS_PER_CANDIDATE == 0) {
            ManualElections.triggerElection(alive.get(turn++ % alive.size()));
        }
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
