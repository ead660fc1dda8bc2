package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.cluster.Violation;
import io.serviceregistry.bench.robustness.harness.ClusterUnderLoad;
import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.harness.FinalStateCheck;
import io.serviceregistry.bench.robustness.harness.RobustnessPlan;
import io.serviceregistry.bench.robustness.harness.RobustnessReport;
import io.serviceregistry.bench.robustness.harness.ScenarioHarness;
import io.serviceregistry.bench.robustness.harness.ThroughputBaseline;
import io.serviceregistry.bench.robustness.inject.FaultType;
import io.serviceregistry.bench.robustness.inject.InjectedFault;
import io.serviceregistry.bench.robustness.inject.ProcessFaults;
import io.serviceregistry.bench.robustness.inject.SeededShuffle;
import io.serviceregistry.bench.robustness.workload.HistoryRecorder;
import io.serviceregistry.testkit.Polling;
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
 * must be healthy, and {@link FinalStateCheck} verifies its state.
 */
public final class FaultScheduleRunner {
    private static final int MAX_DELAY_MILLIS = 800; // upper bound of the random delay before a fault
    private static final int COMBINE_ONE_IN = 3; // one fault in this many is combined with a second
    private static final Duration READ_LEAD_TIME = Duration.ofMillis(40);
    private static final Duration MIN_FAULT_DURATION = Duration.ofMillis(500);
    private static final Duration BETWEEN_BURSTS = Duration.ofMillis(100);
    private static final int BURST = 50;

    private record Fault(FaultType kind, List<String> victims) {
        @Override
        public String toString() {
            return kind.description() + ' ' + String.join(" ", victims);
        }
    }

    private final RobustnessPlan plan;
    private final FaultSchedule scenario;
    private final ClusterUnderLoad cluster;
    private final Consumer<String> progress;
    private final SplittableRandom random;
    private final Deque<FaultType> remaining = new ArrayDeque<>();
    private final Map<String, Integer> counts = new LinkedHashMap<>();
    private int done;

    private FaultScheduleRunner(
            RobustnessPlan plan, FaultSchedule scenario, ClusterUnderLoad cluster, Consumer<String> progress) {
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
    public static RobustnessReport run(RobustnessPlan plan, FaultSchedule.Factory recipe, Consumer<String> progress) {
        return ScenarioHarness.runUnderLoad(
                plan,
                recipe,
                progress,
                (scenario, cluster) -> new FaultScheduleRunner(plan, scenario, cluster, progress).run());
    }

    private RobustnessReport run() {
        ThroughputBaseline baseline = ThroughputBaseline.measure(cluster);
        progress.accept("baseline: %.0f writes per second".formatted(baseline.writesPerSecond()));
        Set<Violation> violations = new LinkedHashSet<>();
        while (done < scenario.faults() && violations.isEmpty()) {
            if (baseline.await()) {
                cluster.sleep(Duration.ofMillis(random.nextInt(MAX_DELAY_MILLIS)));
                violations.addAll(round());
            } else {
                violations.add(new Violation("Availability", "throughput did not recover after fault " + done));
            }
        }
        progress.accept("running the final checks");
        violations.addAll(violations.isEmpty() ? FinalStateCheck.of(cluster) : cluster.violations());
        Map<String, String> shown = new LinkedHashMap<>();
        shown.put("faults", Integer.toString(done));
        counts.forEach((kind, times) -> shown.put("  " + kind, Integer.toString(times)));
        return new RobustnessReport(
                List.copyOf(violations), List.of(), RobustnessReport.withWorkloadCounts(shown, cluster));
    }

    /** Injects one fault, or two concurrent ones, heals them, and waits until the cluster is healthy again. */
    private List<Violation> round() {
        List<Fault> chosen = choose();
        progress.accept("%d of %d: %s"
                .formatted(
                        done + 1,
                        scenario.faults(),
                        chosen.stream().map(Fault::toString).collect(Collectors.joining(", and "))));
        List<InjectedFault> injected = new ArrayList<>();
        for (Fault fault : chosen) {
            if (scenario.targetsLeader()) {
                cluster.workload().recorded().streamReads(fault.victims().get(0));
                cluster.sleep(READ_LEAD_TIME);
            }
            InjectedFault active = fault.kind().injector().inject(cluster, fault.victims(), random);
            injected.add(active);
            counts.merge(fault.kind().description(), 1, Integer::sum);
            done++;
            if (scenario.targetsLeader()) {
                readDuringFault(active.duration(), fault);
            } else {
                cluster.sleep(injected.get(0).duration().dividedBy(chosen.size()));
            }
        }
        List<Violation> violations = new ArrayList<>();
        long healedNanos = System.nanoTime();
        for (InjectedFault active : SeededShuffle.shuffled(injected, random)) {
            active.heal().get().ifPresent(failure -> violations.add(new Violation("CrashOnly", failure)));
        }
        if (scenario.targetsLeader()) {
            cluster.workload().recorded().burst(chosen.get(0).victims().get(0), BURST);
        }
        Optional<String> problem = cluster.awaitHealth();
        if (problem.isPresent()) {
            violations.add(new Violation("Availability", "the cluster did not recover: " + problem.get()));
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
    private void readDuringFault(Duration time, Fault fault) {
        boolean endsWithNewerWrite = fault.kind().equals(ProcessFaults.PAUSE) && random.nextBoolean();
        HistoryRecorder history = cluster.workload().recorded().history();
        long startNanos = history.nanos();
        long endNanos = System.nanoTime() + time.toNanos();
        cluster.sleep(MIN_FAULT_DURATION);
        // A write that was sent after the fault started can only have been acknowledged by a new leader.
        Polling.until(leftUntil(endNanos), () -> history.lastWriteCallNanos() > startNanos);
        do {
            cluster.workload().recorded().burst(fault.victims().get(0), BURST);
            Duration left = leftUntil(endNanos);
            cluster.sleep(left.compareTo(BETWEEN_BURSTS) < 0 ? left : BETWEEN_BURSTS);
        } while (!endsWithNewerWrite && endNanos - System.nanoTime() > 0);
    }

    private static Duration leftUntil(long endNanos) {
        return Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
    }

    private List<Fault> choose() {
        if (remaining.isEmpty()) {
            remaining.addAll(SeededShuffle.shuffled(scenario.kinds(), random));
        }
        FaultType first = remaining.removeFirst();
        List<String> victims = victims(first);
        List<Fault> chosen = new ArrayList<>(List.of(new Fault(first, victims)));
        if (scenario.allowsOverlap() && done + 1 < scenario.faults() && random.nextInt(COMBINE_ONE_IN) == 0) {
            Optional<FaultType> second = remaining.stream()
                    .filter(kind -> first.canCombineWith(kind) && kind.scope() == FaultType.VictimScope.ONE)
                    .findFirst();
            second.ifPresent(kind -> {
                remaining.remove(kind);
                chosen.add(new Fault(kind, List.of(secondVictim(victims))));
            });
        }
        return chosen;
    }

    /**
     * Picks the victim of a second fault: a healthy node if the faulty nodes would still be a minority, otherwise an already faulty node.
     */
    private String secondVictim(List<String> faulty) {
        List<String> from = new ArrayList<>(cluster.nodes());
        from.removeIf(node -> faulty.contains(node) == faulty.size() < minority());
        return from.get(random.nextInt(from.size()));
    }

    private List<String> victims(FaultType kind) {
        if (kind.onlyNode().isPresent()) {
            return List.of(kind.onlyNode().get());
        }
        List<String> shuffled = SeededShuffle.shuffled(cluster.nodes(), random);
        Polling.until(() -> cluster.leader().isPresent());
        String leader = cluster.leader().orElse(shuffled.get(0));
        if (scenario.targetsLeader()) {
            return List.of(leader);
        }
        if (kind.scope() == FaultType.VictimScope.FOLLOWER) {
            shuffled.remove(leader);
        } else if (kind.scope() == FaultType.VictimScope.LEADER
                || random.nextBoolean()) { // half of the faults hit the leader
            shuffled.remove(leader);
            shuffled.add(0, leader);
        }
        return switch (kind.scope()) {
            case LEADER, FOLLOWER, ONE -> shuffled.subList(0, 1);
            case MINORITY -> shuffled.subList(0, 1 + random.nextInt(minority()));
            case ALL -> shuffled;
        };
    }

    private int minority() {
        return (plan.nodes() - 1) / 2;
    }
}
