package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.cluster.AutoRenewedInstances;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.cluster.Violation;
import io.serviceregistry.bench.robustness.harness.ReconfigurableCluster;
import io.serviceregistry.bench.robustness.harness.RobustnessPlan;
import io.serviceregistry.bench.robustness.harness.RobustnessReport;
import io.serviceregistry.bench.robustness.harness.ScenarioHarness;
import io.serviceregistry.bench.robustness.workload.DefaultClientWorkload;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.testkit.Polling;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@code members} scenario: routine operations on a cluster under load. It adds two nodes, removes two original nodes, replaces a lost
 * disk, takes a backup, performs rolling restarts and transfers leadership. Clients configured with only the original addresses must see no
 * failed request, lost write or expired lease. The backup must restore to the state at its revision on one and on five nodes, and any
 * flipped bit in it must be detected.
 */
public final class MembershipScenario {
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final Duration TRANSFER_INTERVAL = Duration.ofSeconds(2);

    /**
     * The client library's longest interval between member list refreshes, plus the time to connect to new members. An operator must wait
     * this long before removing the last node that the clients were configured with.
     */
    private static final Duration MEMBER_DISCOVERY_TIME = Duration.ofSeconds(65);

    private static final List<Integer> RESTORED_SIZES = List.of(1, 5);
    private static final long PROGRESS_SECONDS = 10;

    /**
     * The size of a membership scenario.
     *
     * @param rate the registrations per second
     * @param leases the number of leases that are renewed throughout the run
     * @param isShort whether to use one rolling restart instead of ten, 8 s of leadership transfers instead of 60 s, and shorter pauses
     */
    public record Size(int rate, int leases, boolean isShort) {
        public Size {
            if (rate < 1 || leases < 1) {
                throw new IllegalArgumentException("rate, leases: " + rate + ", " + leases + " (expected: >= 1)");
            }
        }

        int rollingRestarts() {
            return isShort ? 1 : 10;
        }

        Duration transfers() {
            return isShort ? Duration.ofSeconds(8) : Duration.ofMinutes(1);
        }

        Duration betweenChanges() {
            return isShort ? Duration.ofMillis(500) : Duration.ofSeconds(2);
        }
    }

    private final RobustnessPlan plan;
    private final Size size;
    private final Consumer<String> progress;
    private final Random random;
    private final ReconfigurableCluster cluster;
    private final AutoRenewedInstances leases;
    private final DefaultClientWorkload load;
    private final ScheduledExecutorService progressTimer = Executors.newSingleThreadScheduledExecutor();
    private final List<Violation> violations = new ArrayList<>();
    private final Map<String, String> counts = new LinkedHashMap<>();
    private long failuresBefore;
    private volatile @Nullable BackupRestoreCheck restored;

    private MembershipScenario(RobustnessPlan plan, Size size, Consumer<String> progress) {
        this.plan = plan;
        this.size = size;
        this.progress = progress;
        this.random = new Random(plan.seed());
        this.cluster = new ReconfigurableCluster(
                new RegistryCluster(plan.nodes(), plan.directory(), plan.java(), plan.settings()));
        this.leases = new AutoRenewedInstances("leases", 10, cluster.cluster());
        this.load = new DefaultClientWorkload(cluster.addresses(), size.rate(), plan.seed());
    }

    /** Runs the scenario, like {@link FaultScheduleRunner#run}. Ignores the fault counts of the plan. */
    public static RobustnessReport run(RobustnessPlan plan, Size size, Consumer<String> progress) {
        MembershipScenario run = new MembershipScenario(plan, size, progress);
        return ScenarioHarness.runWithCleanup(plan, run::close, () -> {
            progress.accept("starting " + plan.nodes() + " nodes, with logs and data in " + plan.directory());
            return run.runAll();
        });
    }

    private RobustnessReport runAll() {
        cluster.start();
        progress.accept("registering " + size.leases() + " auto-renewed instances");
        leases.register(size.leases(), List.of(TTL));
        leases.startChecking(Map.of());
        leases.watch();
        load.start();
        var unused = progressTimer.scheduleAtFixedRate(
                () -> progress.accept("  " + load.summary()), PROGRESS_SECONDS, PROGRESS_SECONDS, TimeUnit.SECONDS);
        Optional<ReferenceBackup> backup = catchAsViolation(this::operate);
        collectResults();
        closeSource();
        backup.ifPresent(taken -> catchAsViolation(() -> restore(taken)));
        return new RobustnessReport(violations, List.of(), counts);
    }

    /** Performs all cluster operations while the workload runs, and returns the backup taken. */
    private ReferenceBackup operate() {
        changeMembers();
        ReferenceBackup backup = backUp();
        restartAll();
        transferLeadership();
        verify();
        return backup;
    }

    private <T> Optional<T> catchAsViolation(Supplier<T> part) {
        try {
            return Optional.of(part.get());
        } catch (IllegalStateException e) {
            violations.add(new Violation("Availability", String.valueOf(e.getMessage())));
            return Optional.empty();
        }
    }

    /** Adds the violations and statistics of the workload and the cluster to the report. */
    private void collectResults() {
        violations.addAll(load.violations());
        violations.addAll(leases.violations());
        violations.addAll(cluster.digests().violations());
        counts.putAll(load.counts());
        counts.put("auto-renewed leases", Integer.toString(size.leases()));
        counts.put("  renewals", Long.toString(leases.renewals()));
        counts.put(
                "terms with a leader",
                Integer.toString(cluster.poller().termsWithLeader()) + " since the last membership change");
        counts.put("digests compared", Long.toString(cluster.digests().compared()));
    }

    private void changeMembers() {
        List<String> first = new ArrayList<>(cluster.nodes());
        for (int i = 0; i < 2; i++) {
            during("a new node joins", () -> progress.accept("  " + cluster.addNode() + " is a voter"));
        }
        progress.accept("waiting until the clients have discovered the new nodes");
        sleep(MEMBER_DISCOVERY_TIME);
        for (int i = 0; i < 2; i++) {
            String leaves = first.remove(random.nextInt(first.size()));
            during(leaves + " is removed", () -> cluster.remove(leaves));
        }
        String wiped = any(cluster.nodes());
        during(wiped + " comes back with an empty disk and is replaced", () -> cluster.replace(wiped));
    }

    private ReferenceBackup backUp() {
        String leader = cluster.poller().leader().orElse("");
        String follower = any(
                cluster.nodes().stream().filter(node -> !node.equals(leader)).toList());
        Path file = plan.directory().resolve("backup");
        ReferenceBackup[] taken = new ReferenceBackup[1];
        during(
                "a backup is taken from follower " + follower,
                () -> taken[0] =
                        ReferenceBackup.take(cluster.cluster().address(follower), file, cluster.digests(), random));
        ReferenceBackup backup = taken[0];
        counts.put("backups of a follower under load", Integer.toString(backup.attempts()));
        counts.put(
                "  the last of them",
                "%,d instances, %,d bytes, revision %d"
                        .formatted(
                                backup.summary().instances(),
                                backup.summary().bytes(),
                                backup.summary().revision()));
        return backup;
    }

    /** Checks that corruption of the backup is detected, restores it to new clusters, and returns the number of restored nodes. */
    private int restore(ReferenceBackup backup) {
        progress.accept("flipping bits of the backup");
        BackupCorruptionCheck damage = BackupCorruptionCheck.of(backup.file(), random);
        violations.addAll(damage.violations());
        counts.put(
                "  bits flipped, not detected",
                damage.flips() + ", " + damage.violations().size());
        for (int clusterSize : RESTORED_SIZES) {
            progress.accept("restoring it to " + clusterSize + (clusterSize == 1 ? " node" : " nodes"));
            try (BackupRestoreCheck next = new BackupRestoreCheck(plan, backup, clusterSize)) {
                restored = next;
                violations.addAll(next.run());
            }
        }
        int nodes = RESTORED_SIZES.stream().mapToInt(Integer::intValue).sum();
        counts.put("  nodes restored and verified", Integer.toString(nodes));
        return nodes;
    }

    private void restartAll() {
        for (int round = 1; round <= size.rollingRestarts(); round++) {
            for (String node : cluster.nodes()) {
                during(
                        "rolling restart " + round + " of " + size.rollingRestarts() + ": " + node,
                        () -> cluster.stopAndStart(node));
            }
        }
        counts.put("rolling restarts of all nodes", Integer.toString(size.rollingRestarts()));
    }

    private void transferLeadership() {
        long endNanos = System.nanoTime() + size.transfers().toNanos();
        int moved = 0;
        int rejected = 0;
        while (endNanos - System.nanoTime() > 0) {
            long nextNanos = System.nanoTime() + TRANSFER_INTERVAL.toNanos();
            var error = cluster.transferLeadership();
            error.ifPresent(why -> progress.accept("leadership transfer failed: " + why));
            moved += error.isEmpty() ? 1 : 0;
            rejected += error.isEmpty() ? 0 : 1;
            reportFailures("leadership transfer " + (moved + rejected));
            sleep(Duration.ofNanos(Math.max(0, nextNanos - System.nanoTime())));
        }
        counts.put("leadership transfers: succeeded, failed", moved + ", " + rejected);
    }

    private void during(String what, Runnable change) {
        progress.accept(what);
        long startNanos = System.nanoTime();
        change.run();
        progress.accept(
                "  healthy again after %.1f s, %s".formatted((System.nanoTime() - startNanos) / 1e9, load.summary()));
        reportFailures(what);
        sleep(size.betweenChanges());
    }

    private void reportFailures(String what) {
        long failures = load.failures();
        if (failures > failuresBefore) {
            progress.accept("  FAILED: " + (failures - failuresBefore) + " requests during the step: " + what);
            failuresBefore = failures;
        }
    }

    private void verify() {
        progress.accept("waiting for one TTL and for the last requests");
        sleep(TTL.plusSeconds(1)); // a lease whose renewal was lost in the last change expires by then
        if (!Polling.until(load::stop)) {
            violations.add(new Violation("Availability", "some requests never completed"));
        }
        if (!Polling.until(leases::allWatchesConnected)) {
            violations.add(new Violation("Availability", "a watch did not reconnect to the cluster"));
        }
        cluster.awaitHealthy("at the end");
        progress.accept("verifying " + cluster.nodes());
        cluster.calls().forEach(this::verify);
        counts.put(
                "instances verified on each node",
                Integer.toString(load.present().size() + leases.size()));
        cluster.awaitMatchingDigests().ifPresent(violations::add);
    }

    private void verify(SingleNodeClient node) {
        violations.addAll(leases.verify(node.node(), node.localInstances(leases.services())));
        Map<InstanceKey, Instance> stored = node.localInstances(DefaultClientWorkload.services());
        load.present().forEach((key, leaseId) -> {
            Instance instance = stored.get(key);
            if (instance == null || instance.getLeaseId() != leaseId) {
                violations.add(new Violation(
                        "AckedMeansDurable", node.node() + " does not have " + key + " with lease " + leaseId));
            }
        });
        stored.keySet().stream()
                .filter(load::isDeregistered)
                .forEach(key -> violations.add(new Violation(
                        "AckedMeansDurable", node.node() + " still has " + key + ", which was deregistered")));
    }

    private String any(List<String> nodes) {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private static void sleep(Duration time) {
        Polling.until(time, () -> false);
    }

    private void closeSource() {
        progressTimer.shutdownNow();
        load.close();
        cluster.close();
        leases.close();
    }

    private void close() {
        closeSource();
        BackupRestoreCheck last = restored;
        if (last != null) {
            last.close();
        }
    }
}
