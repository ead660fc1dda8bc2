package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.bench.storm.Injury;
import io.serviceregistry.bench.storm.Kind;
import io.serviceregistry.bench.storm.Lots;
import io.serviceregistry.bench.storm.ProcessFaults;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Injects the faults of a schedule into a cluster under load, one or two at a time. At most a minority of the nodes is faulty, unless the
 * fault affects all nodes.
 *
 * <p>Each fault starts at a random moment after the cluster has recovered and serves the workload again. After the last fault the cluster
 * must be healthy, and {@link FinalExamination} verifies its state.
 */
public final class FaultRun {
    private static final int MOST_MILLIS_BEFORE = 800; // upper bound of the random delay before a fault
    private static final int ONE_IN = 3; // one fault in this many is combined with a second
    private static final Duration INTO_STREAM = Duration.ofMillis(40);
    private static final Duration SHORTEST = Duration.ofMillis(500);
    private static final Duration BETWEEN_BURSTS = Duration.ofMillis(100);
    private static final int BURST = 50;

    private record Fault(Kind kind, List<String> victims) {
        @Override
        public String toString() {
            return kind.text() + ' ' + String.join(" ", victims);
        }
    }

    private final FaultPlan plan;
    private final Scenario scenario;
    private final LoadedCluster cluster;
    private final Consumer<String> progress;
    private final SplittableRandom random;
    private final Deque<Kind> deck = new ArrayDeque<>();
    private final Map<String, Integer> counts = new LinkedHashMap<>();
    private int done;

    private FaultRun(FaultPlan plan, Scenario scenario, LoadedCluster cluster, Consumer<String> progress) {
        this.plan = plan;
        this.scenario = scenario;
        this.cluster = cluster;
        this.progress = progress;
        this.random = new SplittableRandom(plan.seed());
    }

    /**
     * Runs a fault schedule and stops all processes afterwards. Node logs, data and the recorded history stay in the plan's directory.
     *
     * @param progress receives one line for each event of the run
     * @throws IllegalStateException if the cluster does not become healthy at the start
     */
    public static Report run(FaultPlan plan, Scenario.Recipe recipe, Consumer<String> progress) {
        return Stage.with(
                plan, recipe, progress, (scenario, cluster) -> new FaultRun(plan, scenario, cluster, progress).run());
    }

    private Report run() {
        Baseline baseline = Baseline.measure(cluster);
        progress.accept("baseline: %.0f writes per second".formatted(baseline.writesPerSecond()));
        Set<Violation> violations = new LinkedHashSet<>();
        while (done < scenario.faults() && violations.isEmpty()) {
            if (baseline.await()) {
                cluster.elapse(Duration.ofMillis(random.nextInt(MOST_MILLIS_BEFORE)));
                violations.addAll(round());
            } else {
                violations.add(new Violation("Availability", "throughput did not recover after fault " + done));
            }
        }
        progress.accept("running the final checks");
        violations.addAll(violations.isEmpty() ? FinalExamination.of(cluster) : cluster.violations());
        Map<String, String> shown = new LinkedHashMap<>();
        shown.put("faults", Integer.toString(done));
        counts.forEach((kind, times) -> shown.put("  " + kind, Integer.toString(times)));
        return new Report(List.copyOf(violations), List.of(), Report.withLoad(shown, cluster));
    }

    /** Injects one fault, or two concurrent ones, heals them, and waits until the cluster is healthy again. */
    private List<Violation> round() {
        List<Fault> chosen = choose();
        progress.accept("%d of %d: %s"
                .formatted(
                        done + 1,
                        scenario.faults(),
                        chosen.stream().map(Fault::toString).collect(Collectors.joining(", and "))));
        List<Injury> injuries = new ArrayList<>();
        for (Fault fault : chosen) {
            if (scenario.atLeader()) {
                cluster.load().recorded().stream(fault.victims().get(0));
                cluster.elapse(INTO_STREAM);
            }
            Injury injury = fault.kind().deed().inflict(cluster, fault.victims(), random);
            injuries.add(injury);
            counts.merge(fault.kind().text(), 1, Integer::sum);
            done++;
            if (scenario.atLeader()) {
                askWhile(injury.lasts(), fault);
            } else {
                cluster.elapse(injuries.get(0).lasts().dividedBy(chosen.size()));
            }
        }
        List<Violation> violations = new ArrayList<>();
        long healedNanos = System.nanoTime();
        for (Injury injury : Lots.shuffled(injuries, random)) {
            injury.undo().get().ifPresent(wrong -> violations.add(new Violation("CrashOnly", wrong)));
        }
        if (scenario.atLeader()) {
            cluster.load().recorded().burst(chosen.get(0).victims().get(0), BURST);
        }
        Optional<String> ailment = cluster.awaitHealth();
        if (ailment.isPresent()) {
            violations.add(new Violation("Availability", "the cluster did not recover: " + ailment.get()));
        } else {
            progress.accept("  healthy again after %.1f s".formatted((System.nanoTime() - healedNanos) / 1e9));
        }
        if (plan.stopAtFirst()) {
            violations.addAll(cluster.violationsInHistory());
        }
        return violations;
    }

    /**
     * Lets a fault last at least 500 ms, and tries to provoke stale reads. Once a new leader has acknowledged a write, it sends bursts of
     * reads to the old leader, which must not serve them from its local state. Half of the pauses end right after the first burst, because
     * a leader that resumes within a second does not detect the pause.
     */
    private void askWhile(Duration time, Fault fault) {
        boolean endsWithNewerWrite = fault.kind().equals(ProcessFaults.PAUSE) && random.nextBoolean();
        Recorder history = cluster.load().recorded().history();
        long beganNanos = history.nanos();
        long endNanos = System.nanoTime() + time.toNanos();
        cluster.elapse(SHORTEST);
        // A write that was sent after the fault started can only have been acknowledged by a new leader.
        Waiting.until(leftUntil(endNanos), () -> history.lastWriteCallNanos() > beganNanos);
        do {
            cluster.load().recorded().burst(fault.victims().get(0), BURST);
            Duration left = leftUntil(endNanos);
            cluster.elapse(left.compareTo(BETWEEN_BURSTS) < 0 ? left : BETWEEN_BURSTS);
        } while (!endsWithNewerWrite && endNanos - System.nanoTime() > 0);
    }

    private static Duration leftUntil(long endNanos) {
        return Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
    }

    private List<Fault> choose() {
        if (deck.isEmpty()) {
            deck.addAll(Lots.shuffled(scenario.kinds(), random));
        }
        Kind first = deck.removeFirst();
        List<String> victims = victims(first);
        List<Fault> chosen = new ArrayList<>(List.of(new Fault(first, victims)));
        if (scenario.inCompany() && done + 1 < scenario.faults() && random.nextInt(ONE_IN) == 0) {
            Optional<Kind> second = deck.stream()
                    .filter(kind -> first.overlaps(kind) && kind.reach() == Kind.Reach.ONE)
                    .findFirst();
            second.ifPresent(kind -> {
                deck.remove(kind);
                chosen.add(new Fault(kind, List.of(beside(victims))));
            });
        }
        return chosen;
    }

    /**
     * Picks the victim of a second fault: a healthy node if the faulty nodes would still be a minority, otherwise an already faulty node.
     */
    private String beside(List<String> ill) {
        List<String> from = new ArrayList<>(cluster.nodes());
        from.removeIf(node -> ill.contains(node) == ill.size() < minority());
        return from.get(random.nextInt(from.size()));
    }

    private List<String> victims(Kind kind) {
        if (kind.only().isPresent()) {
            return List.of(kind.only().get());
        }
        List<String> shuffled = Lots.shuffled(cluster.nodes(), random);
        Waiting.until(() -> cluster.leader().isPresent());
        String leader = cluster.leader().orElse(shuffled.get(0));
        if (scenario.atLeader()) {
            return List.of(leader);
        }
        if (kind.reach() == Kind.Reach.FOLLOWER) {
            shuffled.remove(leader);
        } else if (kind.reach() == Kind.Reach.LEADER || random.nextBoolean()) { // half of the faults hit the leader
            shuffled.remove(leader);
            shuffled.add(0, leader);
        }
        return switch (kind.reach()) {
            case LEADER, FOLLOWER, ONE -> shuffled.subList(0, 1);
            case MINORITY -> shuffled.subList(0, 1 + random.nextInt(minority()));
            case ALL -> shuffled;
        };
    }

    private int minority() {
        return (plan.nodes() - 1) / 2;
    }
}
