package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.cluster.AutoRenewedInstances;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.harness.ReconfigurableCluster;
import io.serviceregistry.bench.robustness.harness.RobustnessScenario;
import io.serviceregistry.bench.robustness.workload.DefaultClientWorkload;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.internal.backup.BackupSummary;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.Polling;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The {@code members} scenario: routine operations on a cluster under load. It adds two nodes, removes two original nodes, replaces a lost
 * disk, takes a backup, performs rolling restarts and transfers leadership. Clients configured with only the original addresses must see no
 * failed request, lost write or expired lease. The backup must restore to the state at its revision on one and on five nodes, and any
 * flipped bit in it must be detected.
 */
public final class MembershipScenario extends RobustnessScenario {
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

    private final Size size;
    private final ReconfigurableCluster cluster;
    private final AutoRenewedInstances leases;
    private final DefaultClientWorkload load;
    private final ScheduledExecutorService progressTimer = Executors.newSingleThreadScheduledExecutor();
    private long failuresBefore;

    public MembershipScenario(FaultTestSettings plan, Size size) {
        super(plan);
        this.size = size;
        this.cluster = new ReconfigurableCluster(plan.newCluster(NodeEnvironment.LOOPBACK));
        this.leases = new AutoRenewedInstances("leases", 10, cluster.cluster());
        this.load = new DefaultClientWorkload(cluster.addresses(), size.rate(), plan.seed());
    }

    @Override
    protected void execute() {
        onClose(this::closeSource);
        start(cluster);
        progress("registering " + size.leases() + " auto-renewed instances");
        leases.register(size.leases(), List.of(TTL));
        leases.startChecking(Map.of());
        leases.watch();
        load.start();
        var unused = progressTimer.scheduleAtFixedRate(
                () -> progress("  " + load.summary()), PROGRESS_SECONDS, PROGRESS_SECONDS, TimeUnit.SECONDS);
        List<BackupWithExpectedState> backups = new ArrayList<>();
        catchAsViolation(() -> {
            changeMembers();
            BackupWithExpectedState backup = backUp();
            restartAll();
            transferLeadership();
            verify();
            backups.add(backup);
        });
        collectResults();
        closeSource();
        backups.forEach(backup -> catchAsViolation(() -> restore(backup)));
    }

    private void catchAsViolation(Runnable part) {
        try {
            part.run();
        } catch (IllegalStateException e) {
            report.violated("Availability", String.valueOf(e.getMessage()));
        }
    }

    private void collectResults() {
        load.addTo(report);
        report.addAll(leases.violations());
        report.addAll(cluster.digests().violations());

        report.count("auto-renewed leases", size.leases());
        report.count("  renewals", leases.renewals());
        report.count("terms with a leader", cluster.poller().termsWithLeader() + " since the last membership change");
        report.count("digests compared", cluster.digests().compared());
    }

    private void changeMembers() {
        List<String> first = new ArrayList<>(cluster.nodes());
        for (int i = 0; i < 2; i++) {
            during("a new node joins", () -> progress("  " + cluster.addNode() + " is a voter"));
        }
        progress("waiting until the clients have discovered the new nodes");
        Polling.sleep(MEMBER_DISCOVERY_TIME);
        for (int i = 0; i < 2; i++) {
            String leaves = first.remove(random.nextInt(first.size()));
            during(leaves + " is removed", () -> cluster.remove(leaves));
        }
        String wiped = any(cluster.nodes());
        during(wiped + " comes back with an empty disk and is replaced", () -> cluster.replace(wiped));
    }

    private BackupWithExpectedState backUp() {
        String leader = cluster.poller().leader().orElse("");
        String follower = any(
                cluster.nodes().stream().filter(node -> !node.equals(leader)).toList());
        Path file = plan.directory().resolve("backup");
        BackupWithExpectedState[] taken = new BackupWithExpectedState[1];
        String address = cluster.cluster().address(follower);
        during(
                "a backup is taken from follower " + follower,
                () -> taken[0] = BackupWithExpectedState.take(
                        cluster.calls(follower), address, file, cluster.digests(), random));
        BackupWithExpectedState backup = taken[0];
        report.count("backups of a follower under load", backup.attempts());
        BackupSummary summary = backup.summary();
        report.count(
                "  the last of them",
                String.format(
                        Locale.ROOT,
                        "%,d instances, %,d bytes, revision %d",
                        summary.instances(),
                        summary.bytes(),
                        summary.revision()));
        return backup;
    }

    /** Checks that corruption of the backup is detected, and restores it to new clusters. */
    private void restore(BackupWithExpectedState backup) {
        progress("flipping bits of the backup");
        BackupCorruptionCheck.run(backup.file(), random, report);
        for (int clusterSize : RESTORED_SIZES) {
            progress("restoring it to " + clusterSize + (clusterSize == 1 ? " node" : " nodes"));
            try (BackupRestoreCheck next = new BackupRestoreCheck(plan, backup, clusterSize, report)) {
                onClose(next::close);
                next.run();
            }
        }
        int nodes = RESTORED_SIZES.stream().mapToInt(Integer::intValue).sum();
        report.count("  nodes restored and verified", nodes);
    }

    private void restartAll() {
        for (int round = 1; round <= size.rollingRestarts(); round++) {
            for (String node : cluster.nodes()) {
                String what = "rolling restart " + round + " of " + size.rollingRestarts() + ": " + node;
                during(what, () -> cluster.stopAndStart(node));
            }
        }
        report.count("rolling restarts of all nodes", size.rollingRestarts());
    }

    private void transferLeadership() {
        long endNanos = System.nanoTime() + size.transfers().toNanos();
        int moved = 0;
        int rejected = 0;
        while (endNanos - System.nanoTime() > 0) {
            long nextNanos = System.nanoTime() + TRANSFER_INTERVAL.toNanos();
            var error = cluster.transferLeadership();
            error.ifPresent(why -> progress("leadership transfer failed: " + why));
            moved += error.isEmpty() ? 1 : 0;
            rejected += error.isEmpty() ? 0 : 1;
            reportFailures("leadership transfer " + (moved + rejected));
            Polling.sleepUntil(nextNanos);
        }
        report.count("leadership transfers: succeeded, failed", moved + ", " + rejected);
    }

    private void during(String what, Runnable change) {
        progress(what);
        long startNanos = System.nanoTime();
        change.run();
        progress(String.format(
                Locale.ROOT, "  healthy again after %.1f s, %s", secondsSince(startNanos), load.summary()));
        reportFailures(what);
        Polling.sleep(size.betweenChanges());
    }

    private void reportFailures(String what) {
        long failures = load.failures();
        if (failures > failuresBefore) {
            progress("  FAILED: " + (failures - failuresBefore) + " requests during the step: " + what);
            failuresBefore = failures;
        }
    }

    private void verify() {
        progress("waiting for one TTL and for the last requests");
        Polling.sleep(TTL.plusSeconds(1)); // a lease whose renewal was lost in the last change expires by then
        if (!Polling.until(load::stop)) {
            report.violated("Availability", "some requests never completed");
        }
        if (!Polling.until(leases::allWatchesConnected)) {
            report.violated("Availability", "a watch did not reconnect to the cluster");
        }
        cluster.awaitHealthy("at the end");
        progress("verifying " + cluster.nodes());
        cluster.calls().forEach(this::verify);
        report.count("instances verified on each node", load.present().size() + leases.size());
        cluster.checkMatchingDigests(report);
        cluster.runFinalChecks(report);
    }

    private void verify(SingleNodeClient node) {
        report.addAll(leases.verify(node.node(), node.localInstances(leases.services())));
        Map<InstanceKey, Instance> stored = node.localInstances(DefaultClientWorkload.services());
        load.present().forEach((key, leaseId) -> {
            Instance instance = stored.get(key);
            if (instance == null || instance.getLeaseId() != leaseId) {
                report.violated("AckedMeansDurable", node.node() + " does not have " + key + " with lease " + leaseId);
            }
        });
        stored.keySet().stream()
                .filter(load::isDeregistered)
                .forEach(key -> report.violated(
                        "AckedMeansDurable", node.node() + " still has " + key + ", which was deregistered"));
    }

    private void closeSource() {
        progressTimer.shutdownNow();
        load.close();
        cluster.close();
        leases.close();
    }
}
