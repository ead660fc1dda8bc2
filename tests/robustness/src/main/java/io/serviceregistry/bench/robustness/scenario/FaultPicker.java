package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.inject.FaultTargetCluster;
import io.serviceregistry.bench.robustness.inject.FaultType;
import io.serviceregistry.bench.robustness.inject.FaultType.VictimScope;
import io.serviceregistry.bench.robustness.inject.SeededShuffle;
import io.serviceregistry.testkit.Polling;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.random.RandomGenerator;

/** Draws the faults of a schedule and their victims, one or two at a time. Every type is drawn once before any is repeated. Not thread-safe. */
final class FaultPicker {
    private static final int COMBINE_ONE_IN = 3; // one fault in this many is combined with a second

    record Fault(FaultType kind, List<String> victims) {
        @Override
        public String toString() {
            return kind.description() + ' ' + String.join(" ", victims);
        }
    }

    private final FaultSchedule schedule;
    private final FaultTargetCluster cluster;
    private final RandomGenerator random;
    private final int minority;
    private final Deque<FaultType> remaining = new ArrayDeque<>();
    private final Deque<FaultType> replicaFaults;
    private int drawn;

    FaultPicker(FaultSchedule schedule, FaultTargetCluster cluster, RandomGenerator random) {
        this.schedule = schedule;
        this.cluster = cluster;
        this.random = random;
        this.replicaFaults = new ArrayDeque<>(schedule.replicaFaults());
        this.minority = (cluster.nodes().size() - 1) / 2;
    }

    /** Returns the faults that are to be active together next. */
    List<Fault> next() {
        if (!replicaFaults.isEmpty() && random.nextInt(schedule.faults() - drawn) < replicaFaults.size()) {
            FaultType kind = replicaFaults.removeFirst();
            drawn++;
            return List.of(new Fault(kind, victims(kind, false)));
        }
        if (remaining.isEmpty()) {
            remaining.addAll(SeededShuffle.shuffled(schedule.kinds(), random));
        }
        FaultType first = remaining.removeFirst();
        List<String> victims = victims(first, schedule.targetsLeader());
        List<Fault> chosen = new ArrayList<>(List.of(new Fault(first, victims)));
        if (schedule.allowsOverlap()
                && drawn + 1 < schedule.faults() - replicaFaults.size()
                && random.nextInt(COMBINE_ONE_IN) == 0) {
            remaining.stream()
                    .filter(kind -> first.canCombineWith(kind) && kind.scope() == VictimScope.ONE)
                    .findFirst()
                    .ifPresent(kind -> {
                        remaining.remove(kind);
                        chosen.add(new Fault(kind, List.of(secondVictim(victims))));
                    });
        }
        drawn += chosen.size();
        return chosen;
    }

    /**
     * Picks the victim of a second fault: a healthy node if the faulty nodes would still be a minority, otherwise an already faulty node.
     */
    private String secondVictim(List<String> faulty) {
        List<String> from = new ArrayList<>(cluster.nodes());
        from.removeIf(node -> faulty.contains(node) == faulty.size() < minority);
        return from.get(random.nextInt(from.size()));
    }

    private List<String> victims(FaultType kind, boolean targetsLeader) {
        if (kind.onlyNode().isPresent()) {
            return List.of(kind.onlyNode().get());
        }
        List<String> shuffled = SeededShuffle.shuffled(cluster.nodes(), random);
        Polling.until(() -> cluster.leader().isPresent());
        String leader = cluster.leader().orElse(shuffled.get(0));
        if (targetsLeader) {
            return List.of(leader);
        }
        if (kind.scope() == VictimScope.FOLLOWER) {
            shuffled.remove(leader);
        } else if (kind.scope() == VictimScope.LEADER || random.nextBoolean()) { // half of the faults hit the leader
            shuffled.remove(leader);
            shuffled.add(0, leader);
        }
        return switch (kind.scope()) {
            case LEADER, FOLLOWER, ONE -> shuffled.subList(0, 1);
            case MINORITY -> shuffled.subList(0, 1 + random.nextInt(minority));
            case ALL -> shuffled;
            case ONE_REPLICA -> List.of(anyReplica());
            case ALL_REPLICAS -> cluster.cluster().replicaIds();
            case REPLICA_AND_LEADER -> List.of(anyReplica(), leader);
        };
    }

    private String anyReplica() {
        List<String> replicas = cluster.cluster().replicaIds();
        return replicas.get(random.nextInt(replicas.size()));
    }
}
