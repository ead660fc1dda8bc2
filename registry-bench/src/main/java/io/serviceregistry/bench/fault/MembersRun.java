package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.proto.v1.Instance;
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
public final class MembersRun {
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final Duration TRANSFER_EVERY = Duration.ofSeconds(2);

    /**
     * The client library's longest interval between member list refreshes, plus the time to connect to new members. An operator must wait
     * this long before removing the last node that the clients were configured with.
     */
    private static final Duration CLIENTS_LEARN = Duration.ofSeconds(65);

    private static final List<Integer> RESTORED_SIZES = List.of(1, 5);
    private static final long TELL_SECONDS = 10;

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

    private final FaultPlan plan;
    private final Size size;
    private final Consumer<String> progress;
    private final Random random;
    private final ChangingCluster cluster;
    private final KeptInstances leases;
    private final DefaultClientLoad load;
    private final ScheduledExecutorService teller = Executors.newSingleThreadScheduledExecutor();
    private final List<Violation> violations = new ArrayList<>();
    private final Map<String, String> counts = new LinkedHashMap<>();
    private long failuresBefore;
    private volatile @Nullable RestoredCluster restored;

    private MembersRun(FaultPlan plan, Size size, Consumer<String> progress) {
        this.plan = plan;
        this.size = size;
        this.progress = progress;
        this.random = new Random(plan.seed());
        this.cluster =
                new ChangingCluster(new RegistryCluster(plan.nodes(), plan.directory(), plan.java(), plan.settings()));
        this.leases = new KeptInstances("leases", 10, cluster.cluster());
        this.load = new DefaultClientLoad(cluster.addresses(), size.rate(), plan.seed());
    }

    /** Runs the scenario, like {@link FaultRun#run}. Ignores the fault counts of the plan. */
    public static Report run(FaultPlan plan, Size size, Consumer<String> progress) {
        MembersRun run = new MembersRun(plan, size, progress);
        return Stage.clearingUp(plan, run::close, () -> {
            progress.accept("starting " + plan.nodes() + " nodes, with logs and data in " + plan.directory());
            return run.all();
        });
    }

    private Report all() {
        cluster.start();
        progress.accept("registering " + size.leases() + " auto-renewed instances");
        leases.register(size.leases(), List.of(TTL));
        leases.beginToJudge(Map.of());
        leases.watch();
        load.start();
        var unused = teller.scheduleAtFixedRate(
                () -> progress.accept("  " + load.summary()), TELL_SECONDS, TELL_SECONDS, TimeUnit.SECONDS);
        Optional<SourceBackup> backup = orViolated(this::operate);
        tell();
        endSource();
        backup.ifPresent(taken -> orViolated(() -> restore(taken)));
        return new Report(violations, List.of(), counts);
    }

    /** Performs all cluster operations while the workload runs, and returns the backup taken. */
    private SourceBackup operate() {
        changeMembers();
        SourceBackup backup = backUp();
        restartAll();
        moveLeadership();
        examine();
        return backup;
    }

    private <T> Optional<T> orViolated(Supplier<T> part) {
        try {
            return Optional.of(part.get());
        } catch (IllegalStateException e) {
            violations.add(new Violation("Availability", String.valueOf(e.getMessage())));
            return Optional.empty();
        }
    }

    /** Adds the violations and statistics of the workload and the cluster to the report. */
    private void tell() {
        violations.addAll(load.violations());
        violations.addAll(leases.violations());
        violations.addAll(cluster.digests().violations());
        counts.putAll(load.counts());
        counts.put("auto-renewed leases", Integer.toString(size.leases()));
        counts.put("  renewals", Long.toString(leases.renewals()));
        counts.put(
                "terms with a leader",
                Integer.toString(cluster.watch().termsLed()) + " since the last membership change");
        counts.put("digests compared", Long.toString(cluster.digests().compared()));
    }

    private void changeMembers() {
        List<String> first = new ArrayList<>(cluster.nodes());
        for (int i = 0; i < 2; i++) {
            during("a new node joins", () -> progress.accept("  " + cluster.grow() + " is a voter"));
        }
        progress.accept("waiting until the clients have discovered the new nodes");
        elapse(CLIENTS_LEARN);
        for (int i = 0; i < 2; i++) {
            String leaves = first.remove(random.nextInt(first.size()));
            during(leaves + " is removed", () -> cluster.remove(leaves));
        }
        String wiped = any(cluster.nodes());
        during(wiped + " comes back with an empty disk and is replaced", () -> cluster.replace(wiped));
    }

    private SourceBackup backUp() {
        String leader = cluster.watch().leader().orElse("");
        String follower = any(
                cluster.nodes().stream().filter(node -> !node.equals(leader)).toList());
        Path file = plan.directory().resolve("backup");
        SourceBackup[] taken = new SourceBackup[1];
        during(
                "a backup is taken from follower " + follower,
                () -> taken[0] =
                        SourceBackup.take(cluster.cluster().address(follower), file, cluster.digests(), random));
        SourceBackup backup = taken[0];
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
    private int restore(SourceBackup backup) {
        progress.accept("flipping bits of the backup");
        BackupDamage damage = BackupDamage.of(backup.file(), random);
        violations.addAll(damage.violations());
        counts.put(
                "  bits flipped, not detected",
                damage.flips() + ", " + damage.violations().size());
        for (int clusterSize : RESTORED_SIZES) {
            progress.accept("restoring it to " + clusterSize + (clusterSize == 1 ? " node" : " nodes"));
            try (RestoredCluster next = new RestoredCluster(plan, backup, clusterSize)) {
                restored = next;
                violations.addAll(next.examine());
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

    private void moveLeadership() {
        long endNanos = System.nanoTime() + size.transfers().toNanos();
        int moved = 0;
        int refused = 0;
        while (endNanos - System.nanoTime() > 0) {
            long nextNanos = System.nanoTime() + TRANSFER_EVERY.toNanos();
            var refusal = cluster.transfer();
            refusal.ifPresent(why -> progress.accept("leadership transfer failed: " + why));
            moved += refusal.isEmpty() ? 1 : 0;
            refused += refusal.isEmpty() ? 0 : 1;
            tellFailures("leadership transfer " + (moved + refused));
            elapse(Duration.ofNanos(Math.max(0, nextNanos - System.nanoTime())));
        }
        counts.put("leadership transfers: succeeded, failed", moved + ", " + refused);
    }

    private void during(String what, Runnable change) {
        progress.accept(what);
        long beganNanos = System.nanoTime();
        change.run();
        progress.accept(
                "  healthy again after %.1f s, %s".formatted((System.nanoTime() - beganNanos) / 1e9, load.summary()));
        tellFailures(what);
        elapse(size.betweenChanges());
    }

    private void tellFailures(String what) {
        long failures = load.failures();
        if (failures > failuresBefore) {
            progress.accept("  FAILED: " + (failures - failuresBefore) + " requests during the step: " + what);
            failuresBefore = failures;
        }
    }

    private void examine() {
        progress.accept("waiting for one TTL and for the last requests");
        elapse(TTL.plusSeconds(1)); // a lease whose renewal was lost in the last change expires by then
        if (!Waiting.until(load::stop)) {
            violations.add(new Violation("Availability", "some requests never completed"));
        }
        if (!Waiting.until(leases::areWatched)) {
            violations.add(new Violation("Availability", "a watch did not reconnect to the cluster"));
        }
        cluster.awaitWhole("at the end");
        progress.accept("verifying " + cluster.nodes());
        cluster.calls().forEach(this::examine);
        counts.put(
                "instances verified on each node",
                Integer.toString(load.present().size() + leases.size()));
        cluster.disagreement().ifPresent(violations::add);
    }

    private void examine(NodeCalls node) {
        violations.addAll(leases.missing(node.node(), node.held(leases.services())));
        Map<InstanceKey, Instance> held = node.held(DefaultClientLoad.services());
        load.present().forEach((key, leaseId) -> {
            Instance instance = held.get(key);
            if (instance == null || instance.getLeaseId() != leaseId) {
                violations.add(new Violation(
                        "AckedMeansDurable", node.node() + " does not have " + key + " with lease " + leaseId));
            }
        });
        held.keySet().stream()
                .filter(load::isGone)
                .forEach(key -> violations.add(new Violation(
                        "AckedMeansDurable", node.node() + " still has " + key + ", which was deregistered")));
    }

    private String any(List<String> nodes) {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private static void elapse(Duration time) {
        Waiting.until(time, () -> false);
    }

    private void endSource() {
        teller.shutdownNow();
        load.close();
        cluster.close();
        leases.close();
    }

    private void close() {
        endSource();
        RestoredCluster last = restored;
        if (last != null) {
            last.close();
        }
    }
}
