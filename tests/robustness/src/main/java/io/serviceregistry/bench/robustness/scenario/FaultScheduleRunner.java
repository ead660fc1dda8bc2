package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.robustness.harness.AbandonedLeaseWorkload;
import io.serviceregistry.bench.robustness.harness.FaultScenario;
import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.inject.InjectedFault;
import io.serviceregistry.bench.robustness.inject.ProcessFaults;
import io.serviceregistry.bench.robustness.inject.SeededShuffle;
import io.serviceregistry.bench.robustness.scenario.FaultPicker.Fault;
import io.serviceregistry.bench.robustness.workload.HistoryRecorder;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker;
import io.serviceregistry.internal.expiry.SuspensionClaim;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Injects the faults of a schedule into a cluster under load, one or two at a time. At most a minority of the nodes is faulty, unless the
 * fault affects all nodes.
 *
 * <p>Each fault starts at a random moment after the cluster has recovered and serves the workload again. After the last fault the cluster
 * must be healthy, and its state is verified.
 */
public final class FaultScheduleRunner extends FaultScenario {
    private static final int MAX_DELAY_MILLIS = 800; // upper bound of the random delay before a fault

    private static final Duration READ_LEAD_TIME = Duration.ofMillis(40);
    private static final Duration MIN_FAULT_DURATION = Duration.ofMillis(500);
    private static final Duration BETWEEN_BURSTS = Duration.ofMillis(100);
    private static final int BURST = 50;

    /** The fraction of the initial write throughput to regain before the next fault. It is low because other programs share the CPU. */
    private static final double MIN_THROUGHPUT = 0.25;

    private final Map<String, Integer> counts = new LinkedHashMap<>();
    private int done;

    public FaultScheduleRunner(FaultTestSettings plan, FaultSchedule.Factory schedule) {
        super(plan, schedule);
    }

    @Override
    protected void injectFaults(FaultSchedule schedule) {
        FaultPicker picker = new FaultPicker(schedule, cluster, random);
        double baseline = writesPerSecond(Duration.ofSeconds(5));
        progress(String.format(Locale.ROOT, "baseline: %.0f writes per second", baseline));
        while (done < schedule.faults() && report.isClean()) {
            if (load().awaitProgress()
                    && Polling.until(() -> writesPerSecond(Duration.ofSeconds(1)) >= MIN_THROUGHPUT * baseline)) {
                Polling.sleep(Duration.ofMillis(random.nextInt(MAX_DELAY_MILLIS)));
                round(schedule, picker.next());
            } else {
                report.violated("Availability", "throughput did not recover after fault " + done);
            }
        }
        checkFinalState();
        report.count("faults", done);
        report.countEach("  ", counts);
    }

    private double writesPerSecond(Duration sample) {
        long before = load().writes();
        long startNanos = System.nanoTime();
        Polling.sleep(sample);
        return (load().writes() - before) / secondsSince(startNanos);
    }

    /** Injects one fault, or two concurrent ones, heals them, and waits until the cluster is healthy again. */
    private void round(FaultSchedule schedule, List<Fault> chosen) {
        String names = chosen.stream().map(Fault::toString).collect(Collectors.joining(", and "));
        progress((done + 1) + " of " + schedule.faults() + ": " + names);
        List<InjectedFault> injected = new ArrayList<>();
        for (Fault fault : chosen) {
            if (schedule.targetsLeader()) {
                load().streamReads(fault.victims().get(0));
                Polling.sleep(READ_LEAD_TIME);
            }
            InjectedFault active = fault.kind().injector().inject(cluster, fault.victims(), random);
            injected.add(active);
            counts.merge(fault.kind().description(), 1, Integer::sum);
            done++;
            if (schedule.targetsLeader()) {
                readDuringFault(active.duration(), fault);
            } else {
                Polling.sleep(injected.get(0).duration().dividedBy(chosen.size()));
            }
        }

        long healedNanos = System.nanoTime();
        for (InjectedFault active : SeededShuffle.shuffled(injected, random)) {
            active.heal().get().ifPresent(failure -> report.violated("CrashOnly", failure));
        }
        if (schedule.targetsLeader()) {
            load().burst(chosen.get(0).victims().get(0), BURST);
        }
        if (awaitRecovery("after fault " + done)) {
            progress(String.format(Locale.ROOT, "  healthy again after %.1f s", secondsSince(healedNanos)));
            if (plan.replicas() > 0
                    && chosen.get(0).victims().containsAll(cluster.cluster().replicaIds())) {
                awaitExpiry();
            }
        }
        checkAfterFault();
    }

    /**
     * Waits until leases expire again after the loss of all replicas, and the abandoned ones are due. The suspension would otherwise hide early
     * expiries during the next fault, and consecutive ones would exceed the bound for abandoned leases.
     */
    private void awaitExpiry() {
        if (Polling.until(() -> cluster.leader()
                .flatMap(cluster.poller()::status)
                .filter(status -> !AbandonedLeaseWorkload.claimOf(status).mayBe(SuspensionClaim.Kind.MISSING_REPLICAS))
                .isPresent())) {
            Polling.sleep(AbandonedLeaseChecker.TTL);
        } else {
            report.violated(
                    "EventualExpiry", "expiry is still suspended, although all replicas are ready after fault " + done);
        }
    }

    /**
     * Lets a fault last at least 500 ms, and tries to provoke stale reads. Once a new leader has acknowledged a write, it sends bursts of
     * reads to the old leader, which must not serve them from its local state. Half of the pauses end right after the first burst, because
     * a leader that resumes within a second does not detect the pause.
     */
    private void readDuringFault(Duration time, Fault fault) {
        boolean endsWithNewerWrite = fault.kind().equals(ProcessFaults.PAUSE) && random.nextBoolean();
        HistoryRecorder history = load().history();
        long startNanos = history.nanos();
        long endNanos = System.nanoTime() + time.toNanos();
        Polling.sleep(MIN_FAULT_DURATION);
        // A write that was sent after the fault started can only have been acknowledged by a new leader.
        Polling.until(leftUntil(endNanos), () -> history.lastWriteCallNanos() > startNanos);
        do {
            load().burst(fault.victims().get(0), BURST);
            Duration left = leftUntil(endNanos);
            Polling.sleep(left.compareTo(BETWEEN_BURSTS) < 0 ? left : BETWEEN_BURSTS);
        } while (!endsWithNewerWrite && endNanos - System.nanoTime() > 0);
    }

    private static Duration leftUntil(long endNanos) {
        return Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
    }
}
