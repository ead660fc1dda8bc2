package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.cluster.AutoRenewedInstances;
import io.serviceregistry.bench.robustness.harness.FaultScenario;
import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings.Mode;
import io.serviceregistry.bench.robustness.inject.InjectedFault;
import io.serviceregistry.bench.robustness.scenario.FaultPicker.Fault;
import io.serviceregistry.bench.robustness.workload.ReadyNodeProbe;
import io.serviceregistry.bench.robustness.workload.WriteOutageProbe;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.lock.DistributedLock;
import io.serviceregistry.client.lock.LockSpec;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/**
 * Injects partial failures that last longer than the default TTL, and checks that the cluster makes progress while they last. The recorded
 * workload checks safety, as in the other scenarios.
 */
public final class DegradedScenario extends FaultScenario {
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(15);
    /** The minimum duration of a fault. It exceeds the TTL plus the grace period after an election. */
    private static final Duration FAULT_DURATION = Duration.ofSeconds(21);
    /** The bound on the time without an acknowledged write. An election on slow disks takes about ten consecutive fsyncs. */
    private static final Duration MAX_WRITE_OUTAGE = Duration.ofSeconds(20);
    /** The time for which a node may report ready without serving: the probe's deadline, and its next attempt. */
    private static final Duration MAX_READY_WITHOUT_SERVING = Duration.ofSeconds(15);
    /** A holder must give up its lock if no leader confirms it within the TTL, of which a third may have passed before the election. */
    private static final Duration MAX_ELECTION_FOR_LOCKS = DEFAULT_TTL.dividedBy(2);

    private static final Duration PROBE_INTERVAL = Duration.ofMillis(500);
    /** The recorded workload runs in one of this many intervals, so that the faults, and not its load, decide how slow the cluster is. */
    private static final int WORKLOAD_ONE_IN = 5;

    private final List<RegistryClient> holders = new ArrayList<>();
    private final Map<RegistryClient, DistributedLock> locks = new HashMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private int done;
    private int locksGivenUp;

    public DegradedScenario(FaultTestSettings plan, int faults) {
        super(plan.with(Mode.LIGHT_LOAD).with(Mode.HTTP_PORTS), FaultSchedule.degraded(faults));
    }

    @Override
    protected void injectFaults(FaultSchedule schedule) {
        FaultPicker picker = new FaultPicker(schedule, cluster, random);
        try (AutoRenewedInstances leases = new AutoRenewedInstances("renewed", 2 * plan.nodes(), cluster.cluster());
                WriteOutageProbe writes = new WriteOutageProbe("progress", cluster.addresses(), PROBE_INTERVAL)) {
            cluster.nodes()
                    .forEach(node -> holders.add(cluster.cluster().client().build()));
            leases.register(leases.services().size(), List.of(DEFAULT_TTL));
            leases.startChecking(Map.of());
            Polling.await("the first write", () -> writes.acknowledged() > 0);
            while (done < schedule.faults() && report.isClean()) {
                acquireLocks();
                round(picker.next(), writes);
                report.addAll(leases.violations());
            }
            if (report.isClean()) {
                cluster.calls()
                        .forEach(node ->
                                report.addAll(leases.verify(node.node(), node.localInstances(leases.services()))));
            }
        } finally {
            holders.forEach(RegistryClient::close);
        }
        checkFinalState();
        report.count("faults", done);
        report.countEach("  ", counts);
        report.count("locks given up during long elections", locksGivenUp);
    }

    private void acquireLocks() {
        holders.forEach(holder -> locks.computeIfAbsent(
                holder, client -> client.locks().acquire(LockSpec.of("held-" + holders.indexOf(client) + '-' + done))));
    }

    private void round(List<Fault> faults, WriteOutageProbe writes) {
        String names = faults.stream().map(Fault::toString).collect(Collectors.joining(", and "));
        progress(names + " (leader: " + cluster.leader().orElse("none") + ')');
        long term = cluster.poller().highestTerm();
        writes.resetLongestGap();
        List<InjectedFault> injected = faults.stream()
                .map(fault -> fault.kind().injector().inject(cluster, fault.victims(), random))
                .toList();
        faults.forEach(fault -> counts.merge(fault.kind().description(), 1, Integer::sum));
        done += faults.size();

        Duration duration = injected.stream()
                .map(InjectedFault::duration)
                .reduce(FAULT_DURATION, BinaryOperator.maxBy(Comparator.naturalOrder()));
        observe(writes, duration)
                .forEach(node -> report.violated(
                        "ReadyMeansServing",
                        node + " reported ready for " + MAX_READY_WITHOUT_SERVING.toSeconds()
                                + " s without serving, during: " + names));
        injected.forEach(fault -> fault.heal().get().ifPresent(failure -> report.violated("CrashOnly", failure)));
        awaitRecovery("after: " + names);

        Duration outage = writes.longestOutage();
        long terms = cluster.poller().highestTerm() - term;
        progress(String.format(
                Locale.ROOT, "  at most %.1f s between writes, %d new terms", outage.toMillis() / 1e3, terms));
        if (outage.compareTo(MAX_WRITE_OUTAGE) > 0) {
            report.violated(
                    "WritesMakeProgress", "no write succeeded for " + outage.toSeconds() + " s, during: " + names);
        }
        locks.values().removeIf(lock -> !lock.isHeld());
        int lost = holders.size() - locks.size();
        if (terms > 0 && outage.compareTo(MAX_ELECTION_FOR_LOCKS) > 0) {
            locksGivenUp += lost;
        } else if (lost > 0) {
            report.violated(
                    "NoEarlyExpiry", lost + " holders lost their locks although there was a leader, during: " + names);
        }
    }

    /** Waits until the fault has lasted long enough, and a write outage has ended or exceeded its bound. Returns the nodes that were wrongly ready. */
    private Set<String> observe(WriteOutageProbe writes, Duration duration) {
        List<ReadyNodeProbe> probes =
                cluster.calls().stream().map(ReadyNodeProbe::new).toList();
        Set<String> wronglyReady = new TreeSet<>();
        long endNanos = System.nanoTime() + duration.toNanos();
        for (int i = 0;
                writes.lastAckedCallNanos() - endNanos < 0
                        && writes.longestOutage().compareTo(MAX_WRITE_OUTAGE) <= 0;
                i++) {
            load().suspend(i % WORKLOAD_ONE_IN != 0);
            for (ReadyNodeProbe probe : probes) {

                if (probe.poll(cluster.poller().status(probe.node())).compareTo(MAX_READY_WITHOUT_SERVING) > 0) {
                    wronglyReady.add(probe.node());
                }
            }
            Polling.sleep(PROBE_INTERVAL);
        }
        load().suspend(false);
        return wronglyReady;
    }
}
