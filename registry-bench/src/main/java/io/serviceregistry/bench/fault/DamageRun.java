package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.storage.FileDamage;
import io.serviceregistry.bench.storm.Lots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * The {@code damage} scenario: corrupts one file of one node at a time, while other nodes are down or partitioned. The corrupted node is
 * always restarted within its round, so that undetected corruption cannot accumulate on a majority.
 */
final class DamageRun implements StorageRun.Faults {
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

    private final LoadedCluster cluster;
    private final RecordedLoad load;
    private final int faults;
    private final SplittableRandom random;
    private final FileDamage damage;
    private final Consumer<String> progress;

    private DamageRun(LoadedCluster cluster, int faults, long seed, Consumer<String> progress) {
        this.cluster = cluster;
        this.load = cluster.load().recorded();
        this.faults = faults;
        this.random = new SplittableRandom(seed);
        this.damage = new FileDamage(random.split());
        this.progress = progress;
    }

    static Report run(FaultPlan plan, int faults, Consumer<String> progress) {
        return StorageRun.run(
                plan,
                Scenario.damage(faults),
                progress,
                (scenario, cluster) -> new DamageRun(cluster, faults, plan.seed(), progress));
    }

    @Override
    public void inject(int number) {
        load.awaitWrites(WRITES);
        Schedule schedule = ORDER.get((number - 1) % ORDER.size());
        if (schedule != Schedule.LAST_COPY_ABSENT) {
            awaitSnapshots(); // closed segments exist already, because every new term closes one
        }
        progress.accept(number + " of " + faults + ": " + schedule.text);
        switch (schedule) {
            case LAST_COPY_ABSENT -> damageWithLastCopyAbsent();
            case OTHERS_ABSENT -> damageWithOthersAbsent(false);
            case SAME_LEADER -> damageFollower();
            case RUNNING -> damageWithOthersAbsent(true);
        }
    }

    /**
     * Tests that a node which lost log entries does not vote. Of three nodes, A and B acknowledge writes that C misses. B loses them, A
     * becomes unreachable, and C returns. If B voted, B and C would elect a leader without these writes.
     */
    private void damageWithLastCopyAbsent() {
        List<String> lagging = followers().subList(0, minority());
        List<String> complete = Lots.shuffled(cluster.nodes(), random);
        complete.removeAll(lagging);
        String victim = complete.remove(0);
        long index = load.history().lastLogIndex();
        Runnable laggingReturn = remove(lagging);
        load.awaitWrites(WRITES);
        cluster.kill(List.of(victim));
        Runnable completeReturn = remove(complete);
        log(victim, damage.logBefore(cluster.data(victim), index));
        laggingReturn.run();
        cluster.restart(victim);
        lagging.forEach(this::awaitStart);
        awaitStart(victim);
        allowElections();
        completeReturn.run();
    }

    private void damageWithOthersAbsent(boolean whileRunning) {
        List<String> nodes = Lots.shuffled(cluster.nodes(), random);
        String victim = nodes.get(0);
        boolean allPresent = whileRunning && random.nextBoolean();
        Runnable othersReturn = remove(nodes.subList(1, allPresent ? 1 : 1 + minority()));
        load.awaitWrites(WRITES);
        if (whileRunning) {
            cluster.mayEnd(victim);
            log(victim, damage.anyFile(cluster.data(victim), false));
            cluster.elapse(Duration.ofMillis(random.nextInt(2_000)));
            cluster.kill(List.of(victim));
        } else {
            cluster.kill(List.of(victim));
            log(victim, damage.anyFile(cluster.data(victim), false));
        }
        cluster.restart(victim);
        if (!allPresent && random.nextBoolean()) {
            awaitStart(victim);
            allowElections();
        }
        othersReturn.run();
    }

    /** Corrupts and restarts a follower, while the leader still counts the entries that the follower had acknowledged. */
    private void damageFollower() {
        String victim = followers().get(0);
        cluster.kill(List.of(victim));
        load.awaitWrites(WRITES); // proves that the others have all that the victim acknowledged
        log(
                victim,
                random.nextBoolean()
                        ? damage.logBefore(cluster.data(victim), Long.MAX_VALUE)
                        : damage.anyFile(cluster.data(victim), true));
        cluster.restart(victim);
    }

    /** Kills or partitions each of the nodes. Returns the action that brings them back. */
    private Runnable remove(List<String> nodes) {
        List<Runnable> returns = new ArrayList<>();
        for (String node : nodes) {
            if (random.nextBoolean() && cluster.hasNetwork()) {
                log(node, "partitioned");
                cluster.attack(node);
                cluster.network().isolate(node);
                returns.add(() -> cluster.network().rejoin(node));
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
            if (!Waiting.until(() -> cluster.watch()
                    .status(node)
                    .filter(status -> status.getSnapshotIndex() > 0)
                    .isPresent())) {
                throw new IllegalStateException(node + " does not take a snapshot");
            }
        }
    }

    private void awaitStart(String node) {
        Waiting.until(
                START_TIMEOUT,
                () -> cluster.watch().status(node).isPresent()
                        || !cluster.process(node).isAlive());
    }

    /** Gives the reachable nodes time to elect a leader and, if they do, to acknowledge writes. */
    private void allowElections() {
        long startNanos = load.history().nanos();
        Waiting.until(ELECTIONS, () -> load.history().lastWriteCallNanos() > startNanos);
    }

    private List<String> followers() {
        Waiting.until(() -> cluster.leader().isPresent());
        List<String> nodes = Lots.shuffled(cluster.nodes(), random);
        cluster.leader().ifPresent(nodes::remove);
        return nodes;
    }

    private int minority() {
        return (cluster.nodes().size() - 1) / 2;
    }

    private void log(String node, String event) {
        progress.accept("  " + node + ": " + event);
    }

    @Override
    public Map<String, String> counts() {
        Map<String, String> counts = new LinkedHashMap<>();
        damage.counts().forEach((type, times) -> counts.put("  " + type, Integer.toString(times)));
        return counts;
    }
}
