package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.inject.SeededShuffle;
import io.serviceregistry.bench.robustness.storage.FileCorruptor;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The {@code damage} scenario: corrupts one file of one node at a time, while other nodes are down or partitioned. The corrupted node is
 * always restarted within its round, so that undetected corruption cannot accumulate on a majority.
 */
final class FileCorruptionScenario extends StorageFaultScenario {
    /** Long enough for several elections, in which a node that lost log entries must not vote. */
    private static final Duration ELECTIONS = Duration.ofSeconds(4);

    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final int WRITES = 30;

    private enum Schedule {
        LAST_COPY_ABSENT("the log is damaged before writes whose other copies are unreachable"),
        OTHERS_ABSENT("a stopped node is damaged while another is unreachable"),
        SAME_LEADER("a follower is damaged, and returns under the same leader"),
        RUNNING("a running node is damaged");

        private final String text;

        Schedule(String text) {
            this.text = text;
        }
    }

    /** The order in which the schedules repeat. It is fixed, so that even a short run covers every schedule. */
    private static final List<Schedule> ORDER = List.of(
            Schedule.LAST_COPY_ABSENT,
            Schedule.OTHERS_ABSENT,
            Schedule.SAME_LEADER,
            Schedule.RUNNING,
            Schedule.LAST_COPY_ABSENT,
            Schedule.OTHERS_ABSENT,
            Schedule.RUNNING);

    private final FileCorruptor damage = new FileCorruptor(random.split());

    FileCorruptionScenario(FaultTestSettings plan, int faults) {
        super(plan, FaultSchedule.damage(faults));
    }

    @Override
    void inject(int number, int faults) {
        load().awaitWrites(WRITES);
        Schedule schedule = ORDER.get((number - 1) % ORDER.size());
        if (schedule != Schedule.LAST_COPY_ABSENT) {
            awaitSnapshots(); // closed segments exist already, because every new term closes one
        }
        progress(number + " of " + faults + ": " + schedule.text);
        switch (schedule) {
            case LAST_COPY_ABSENT -> corruptWithLastCopyAbsent();
            case OTHERS_ABSENT -> corruptWithOthersAbsent(false);
            case SAME_LEADER -> corruptFollower();
            case RUNNING -> corruptWithOthersAbsent(true);
        }
    }

    /**
     * Tests that a node which lost log entries does not vote. Of three nodes, A and B acknowledge writes that C misses. B loses them, A
     * becomes unreachable, and C returns. If B voted, B and C would elect a leader without these writes.
     */
    private void corruptWithLastCopyAbsent() {
        List<String> lagging = followers().subList(0, plan.minority());
        List<String> complete = SeededShuffle.shuffled(cluster.nodes(), random);
        complete.removeAll(lagging);
        String victim = complete.remove(0);
        long index = load().history().lastLogIndex();
        Runnable laggingReturn = makeUnreachable(lagging);
        load().awaitWrites(WRITES);
        cluster.kill(List.of(victim));
        Runnable completeReturn = makeUnreachable(complete);
        log(victim, damage.corruptLogBefore(cluster.dataDirectory(victim), index));
        laggingReturn.run();
        cluster.restart(victim);
        lagging.forEach(this::awaitStart);
        awaitStart(victim);
        allowElections();
        completeReturn.run();
    }

    private void corruptWithOthersAbsent(boolean whileRunning) {
        List<String> nodes = SeededShuffle.shuffled(cluster.nodes(), random);
        String victim = nodes.get(0);
        boolean allPresent = whileRunning && random.nextBoolean();
        Runnable othersReturn = makeUnreachable(nodes.subList(1, allPresent ? 1 : 1 + plan.minority()));
        load().awaitWrites(WRITES);
        if (whileRunning) {
            cluster.expectExit(victim);
            log(victim, damage.corruptAnyFile(cluster.dataDirectory(victim), false));
            Polling.sleep(Duration.ofMillis(random.nextInt(2_000)));
            cluster.kill(List.of(victim));
        } else {
            cluster.kill(List.of(victim));
            log(victim, damage.corruptAnyFile(cluster.dataDirectory(victim), false));
        }
        cluster.restart(victim);
        if (!allPresent && random.nextBoolean()) {
            awaitStart(victim);
            allowElections();
        }
        othersReturn.run();
    }

    /** Corrupts and restarts a follower, while the leader still counts the entries that the follower had acknowledged. */
    private void corruptFollower() {
        String victim = followers().get(0);
        cluster.kill(List.of(victim));
        load().awaitWrites(WRITES); // proves that the others have all that the victim acknowledged
        var data = cluster.dataDirectory(victim);
        log(
                victim,
                random.nextBoolean()
                        ? damage.corruptLogBefore(data, Long.MAX_VALUE)
                        : damage.corruptAnyFile(data, true));
        cluster.restart(victim);
    }

    /** Kills or partitions each of the nodes. Returns the action that brings them back. */
    private Runnable makeUnreachable(List<String> nodes) {
        List<Runnable> returns = new ArrayList<>();
        for (String node : nodes) {
            if (random.nextBoolean() && cluster.environment().hasNetwork()) {
                log(node, "partitioned");
                cluster.markFaulty(node);
                cluster.network().isolate(node);
                returns.add(() -> cluster.network().heal(node));
            } else {
                log(node, "killed");
                cluster.kill(List.of(node));
                returns.add(() -> cluster.restart(node));
            }
        }
        return () -> returns.forEach(Runnable::run);
    }

    private void awaitSnapshots() {
        for (String node : cluster.nodes()) {
            Supplier<Optional<StatusResponse>> status = () -> cluster.poller().status(node);
            Polling.await(
                    "a snapshot of " + node,
                    () -> status.get().map(StatusResponse::getSnapshotIndex).orElse(0L) > 0);
        }
    }

    private void awaitStart(String node) {
        var process = cluster.process(node);
        Polling.until(START_TIMEOUT, () -> cluster.poller().status(node).isPresent() || !process.isAlive());
    }

    /** Gives the reachable nodes time to elect a leader and, if they do, to acknowledge writes. */
    private void allowElections() {
        long startNanos = load().history().nanos();
        Polling.until(ELECTIONS, () -> load().history().lastWriteCallNanos() > startNanos);
    }

    private List<String> followers() {
        Polling.until(() -> cluster.leader().isPresent());
        List<String> nodes = SeededShuffle.shuffled(cluster.nodes(), random);
        cluster.leader().ifPresent(nodes::remove);
        return nodes;
    }

    private void log(String node, String event) {
        progress("  " + node + ": " + event);
    }

    @Override
    Map<String, Integer> counts() {
        return damage.counts();
    }
}
