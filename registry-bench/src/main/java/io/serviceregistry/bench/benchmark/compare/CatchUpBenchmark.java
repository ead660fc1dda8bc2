package io.serviceregistry.bench.benchmark.compare;

import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.report.PairedComparison;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Measures the time until a killed follower that has missed many log entries serves a linearizable read, while writes continue. */
final class CatchUpBenchmark {
    private static final int MISSED_WRITES = 10_000;

    /** So few that most writes get a log entry of their own. */
    private static final int CALLERS = 4;

    private static final int KEYS = 1_000;

    private CatchUpBenchmark() {}

    static List<PairedComparison> run(BenchmarkClusterFactory testbed) {
        LaunchedRegistryCluster registry = testbed.newRegistry(LockAndKeyBenchmark.SETTINGS);
        EtcdCluster etcd = testbed.newEtcd();
        registry.startAll();
        etcd.startAll();
        List<Double> ours = new ArrayList<>();
        List<Double> theirs = new ArrayList<>();
        try (LockAndKeyTarget registryKeys = RegistryLockAndKeyTarget.connect(registry);
                LockAndKeyTarget etcdKeys = new EtcdLockAndKeyTarget(
                        new GrpcChannels(etcd.addresses(), BenchmarkedCluster.CONNECTIONS_PER_NODE))) {
            for (int restart = 0; restart < testbed.plan().restarts(); restart++) {
                ours.add(catchUpSeconds(testbed, registry, registryKeys));
                theirs.add(catchUpSeconds(testbed, etcd, etcdKeys));
            }
        }
        return List.of(PairedComparison.ofCost(
                String.format(Locale.ROOT, "restart after %,d missed writes", MISSED_WRITES), "s", ours, theirs));
    }

    static double catchUpSeconds(
            BenchmarkClusterFactory testbed, BenchmarkedGrpcCluster cluster, LockAndKeyTarget keys) {
        int leader = cluster.ids().indexOf(cluster.leader());
        String follower = cluster.ids().get((leader + 1) % cluster.ids().size());
        cluster.process(follower).kill();
        AtomicInteger writes = new AtomicInteger();
        CompletableFuture<Void> end = new CompletableFuture<>();
        try {
            for (int i = 0; i < CALLERS; i++) {
                writeUntil(end, keys.writer(leader), writes);
            }
            boolean missed = Polling.until(
                    Duration.ofMinutes(5), Polling.INTERVAL, () -> writes.get() >= MISSED_WRITES || end.isDone());
            double seconds = cluster.startAndAwait(List.of(follower));
            if (!missed || end.isDone()) {
                throw new IllegalStateException(cluster.name() + " stopped after " + writes + " writes: " + end);
            }
            testbed.print(
                    String.format(Locale.ROOT, "  %s: %s caught up in %.2f s", cluster.name(), follower, seconds));
            return seconds;
        } finally {
            end.complete(null);
            cluster.awaitIdle();
        }
    }

    /** Writes one key after another. A failure ends the writes of all callers. */
    private static void writeUntil(
            CompletableFuture<Void> end, LockAndKeyTarget.KeyWriter writer, AtomicInteger writes) {
        var unused = writer.put("bench/keys/" + writes.getAndIncrement() % KEYS).whenComplete((written, failure) -> {
            if (failure != null) {
                end.completeExceptionally(failure);
            } else if (!end.isDone()) {
                writeUntil(end, writer, writes);
            }
        });
    }
}
