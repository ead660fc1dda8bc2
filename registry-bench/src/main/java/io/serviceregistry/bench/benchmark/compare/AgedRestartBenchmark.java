package io.serviceregistry.bench.benchmark.compare;

import io.serviceregistry.bench.cluster.DirectoryDeleter;
import io.serviceregistry.bench.cluster.ServerReadinessPoller;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.bench.report.PairedComparison;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.SystemCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Measures the restart of a whole cluster that was killed after a {@link FleetHistory}. Each system is aged once. Every restart begins with
 * a copy of that data, because a restarted node may write a snapshot, which would shorten the next restart. Only one cluster runs at a time.
 */
final class AgedRestartBenchmark {
    private static final int INSTANCES = 2_000;

    /** Lets the history pass up to ten times as fast. The restarted nodes have the default tick. */
    private static final String AGING_SETTINGS = "lease: {tick: 5ms}\n";

    private record AgedCluster(BenchmarkedGrpcCluster cluster, FleetHistory history, Path savedData) {}

    private record Restart(double seconds, double cpuSeconds) {}

    private final BenchmarkClusterFactory testbed;
    private final int instances;

    AgedRestartBenchmark(BenchmarkClusterFactory testbed) {
        this(testbed, INSTANCES);
    }

    AgedRestartBenchmark(BenchmarkClusterFactory testbed, int instances) {
        this.testbed = testbed;
        this.instances = instances;
    }

    List<PairedComparison> run() {
        AgedCluster registry = ageRegistry();
        AgedCluster etcd = ageEtcd();
        List<Restart> ours = new ArrayList<>();
        List<Restart> theirs = new ArrayList<>();
        for (int pair = 0; pair < testbed.plan().restarts(); pair++) {
            ours.add(restart(registry));
            theirs.add(restart(etcd));
        }
        return List.of(
                PairedComparison.ofCost(
                        "three aged nodes ready again",
                        "s",
                        ours.stream().map(Restart::seconds).toList(),
                        theirs.stream().map(Restart::seconds).toList()),
                PairedComparison.ofCost(
                        "three aged nodes ready again, CPU",
                        "s",
                        ours.stream().map(Restart::cpuSeconds).toList(),
                        theirs.stream().map(Restart::cpuSeconds).toList()));
    }

    private AgedCluster ageRegistry() {
        LaunchedRegistryCluster registry = testbed.newRegistry(AGING_SETTINGS);
        FleetHistory history = age(registry);
        for (String id : registry.ids()) {
            StatusResponse status = ServerReadinessPoller.untilReady(registry.address(id), registry.credentials());
            testbed.print(String.format(
                    Locale.ROOT,
                    "  registry: %s has written %,d log entries, %,d of them after its snapshot",
                    id,
                    status.getCommitIndex(),
                    status.getCommitIndex() - status.getSnapshotIndex()));
        }
        registry.close();
        registry.removeSettings(AGING_SETTINGS);
        return save(registry, history);
    }

    private AgedCluster ageEtcd() {
        EtcdCluster etcd = testbed.newEtcd();
        FleetHistory history = age(etcd);
        etcd.close();
        return save(etcd, history);
    }

    private FleetHistory age(BenchmarkedGrpcCluster cluster) {
        testbed.print("  " + cluster.name() + ": sending " + testbed.plan().historySeconds() + " s of history");
        cluster.startAll();
        try (LoadTarget target = cluster.target(testbed.plan().seed())) {
            FleetHistory history = new FleetHistory(target, instances, testbed::print);
            history.play(target, testbed.plan().historySeconds());
            return history;
        }
    }

    private AgedCluster save(BenchmarkedGrpcCluster killed, FleetHistory history) {
        Path savedData = testbed.newDirectory("saved").resolve(killed.name());
        copy(killed.directory(), savedData);
        return new AgedCluster(killed, history, savedData);
    }

    private Restart restart(AgedCluster aged) {
        try (BenchmarkedGrpcCluster cluster = aged.cluster()) {
            DirectoryDeleter.delete(cluster.directory());
            copy(aged.savedData(), cluster.directory());
            Restart restart = new Restart(cluster.startAll(), cluster.cpuMicros() / 1e6);
            testbed.print(String.format(Locale.ROOT, "  %s: ready in %.2f s", cluster.name(), restart.seconds()));
            try (LoadTarget target = cluster.target(testbed.plan().seed())) {
                aged.history().verify(target);
            }
            return restart;
        }
    }

    /** Copies a directory and fsyncs its files, so that writing them does not slow down a timed restart. */
    private static void copy(Path from, Path to) {
        SystemCommand.run(List.of("cp", "-a", from.toString(), to.toString()));
        try (Stream<Path> files = Files.walk(to)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                try (FileChannel channel = FileChannel.open(file)) {
                    channel.force(true);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
