package io.serviceregistry.bench.benchmark.replica;

import io.grpc.ManagedChannel;
import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.benchmark.compare.LaunchedRegistryCluster;
import io.serviceregistry.bench.benchmark.fleet.ExpiryMetricReader;
import io.serviceregistry.bench.cluster.DirectoryDeleter;
import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.UnaryCalls;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.ReplicaStatus;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code replicas} command. Its method is described in docs/internals/benchmarks.md. */
@Command(
        name = "replicas",
        description = {
            "Measures three voters under the load of simulated read replicas, and the watches of a real replica.",
            "Exits with 1 if a lease expires, or the term changes after the registrations. A missed target is only reported."
        })
public final class ReplicaBenchmarkCommand extends BenchmarkCommand {
    /** Leaves room for the real replica and the unread feeds below the voters' limit of 50 replicas. */
    private static final int MAX_SIMULATED = 40;

    private static final double TARGET_LEADER_CORES = 0.5;
    private static final double TARGET_LAST_WATCHER_SECONDS = 1;

    @Option(names = "--leases", description = "Instances, each with a lease of 15 s that is renewed every 5 s.")
    private int leases = 100_000;

    @Option(names = "--simulated", description = "Simulated replicas, which share the renewals.")
    private int simulated = 20;

    @Option(names = "--watchers", description = "Watches of one service on the real replica.")
    private int watchers = 1_000;

    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Time under full load before the measurements.")
    private int warmUpSeconds = 60;

    @Option(names = "--seconds", description = "Duration of each measurement: without and with unread feeds.")
    private int seconds = 25;

    private final ReplicaLoadStatistics statistics = new ReplicaLoadStatistics();
    private final List<String> failures = new ArrayList<>();
    private long term;

    @Override
    public Integer call() {
        require(leases > 0 && watchers > 0 && seconds > 0, "--leases, --watchers and --seconds must be at least 1");
        require(
                simulated >= 1 && simulated <= MAX_SIMULATED,
                "--simulated: " + simulated + " (expected: 1 to " + MAX_SIMULATED + ')');
        require(warmUpSeconds >= 0, "--warm-up: " + warmUpSeconds + " (expected: >= 0)");
        print(environment().text());
        Path launcher = checkout.resolve("registry-node/bin/registry-node");
        if (!LaunchedRegistryCluster.prepareClassArchive(launcher)) {
            println("WARNING: the launcher has no class archive, so the nodes start slowly");
        }
        try (var cluster = new LaunchedRegistryCluster(runDirectory(), checkout, List.of(launcher.toString()), "")) {
            cluster.startAll();
            try (var load = new SimulatedReplicaLoad(cluster, leaderStatus(cluster), simulated, leases, statistics)) {
                try {
                    startSimulatedReplicas(cluster, load);
                    measureWithRealReplica(cluster, load);
                    checkLeases(cluster);
                } finally {
                    print(ResultTable.formatFailures(statistics.failures()));
                }
            }
        }
        if (!failures.isEmpty()) {
            println("FAILED: " + String.join("; ", failures) + ". The data and logs are in " + runDirectory());
            return 1;
        }
        DirectoryDeleter.delete(runDirectory());
        println("PASSED");
        return 0;
    }

    private void startSimulatedReplicas(LaunchedRegistryCluster cluster, SimulatedReplicaLoad load) {
        println("%d instances registered in %s s"
                .formatted(leases, ResultTable.formatNumber(secondsOf(load::register))));
        term = leaderStatus(cluster).getTerm();
        ResultTable table = newTable(simulated + " simultaneous starts");
        LatencyHistogram renewals = statistics.newRenewalLatency();
        table.row("all images received", "s", secondsOf(load::loadImages));
        table.row("one image", "MiB", statistics.imageBytes.sum() / 1048576.0 / simulated);
        table.row("requests rejected as busy", "", statistics.rejectedImages.sum());
        renewals.addTo(table);
        checkTerm(cluster, table, "the simultaneous starts");
        print("\n" + table);
    }

    private void measureWithRealReplica(LaunchedRegistryCluster cluster, SimulatedReplicaLoad load) {
        String replica = cluster.addReplica();
        ResultTable table = newTable("real replica");
        table.row("ready", "s", cluster.startAndAwait(List.of(replica)));
        try (var probe = new ReplicaWatchProbe(cluster.address(replica), watchers)) {
            var unused = probe.run(Duration.ofSeconds(warmUpSeconds));
            checkTerm(cluster, table, "the start of the real replica and the warm-up");
            print("\n" + table);
            measure("steady load", cluster, probe);
            try (var feeds = new UnreadFeeds(cluster, load.origin(), leaderStatus(cluster))) {
                measure("load with " + feeds.size() + " unread feeds", cluster, probe);
                print(ResultTable.formatFailures(feeds.drain()));
            }
            println("\nreal replica: %d MiB resident, %d MiB of heap after a collection"
                    .formatted(cluster.process(replica).residentBytes() >> 20, cluster.heapBytesInUse(replica) >> 20));
        }
    }

    private void measure(String name, LaunchedRegistryCluster cluster, ReplicaWatchProbe probe) {
        StatusResponse before = leaderStatus(cluster);
        String leader = before.getHeader().getNodeId();
        DoubleSupplier leaderCores = cores(cluster.process(leader).pid());
        Map<String, DoubleSupplier> otherCores = new LinkedHashMap<>();
        cluster.ids().stream()
                .filter(id -> !id.equals(leader))
                .forEach(id -> otherCores.put(
                        "follower " + id, cores(cluster.process(id).pid())));
        otherCores.put("real replica", cores(cluster.replicaProcesses().get(0).pid()));
        otherCores.put("generator", cores(ProcessHandle.current().pid()));
        DoubleSupplier renewed = rate(statistics.renewed::sum);
        DoubleSupplier readRounds = rate(statistics.readRounds::sum);
        DoubleSupplier feedEntries = rate(statistics.feedEntries::sum);
        long failedBefore = statistics.failedRenewals.sum();
        LatencyHistogram renewals = statistics.newRenewalLatency();

        ReplicaWatchProbe.Delays delays = probe.run(Duration.ofSeconds(seconds));

        ResultTable table = newTable(name);
        double leaderUse = leaderCores.getAsDouble();
        table.row("leader", "cores", leaderUse);
        otherCores.forEach((process, use) -> table.row(process, "cores", use.getAsDouble()));
        table.row("entries in each feed", "1/s", feedEntries.getAsDouble() / simulated);
        table.row("read rounds", "1/s", readRounds.getAsDouble());
        table.row("renewals", "1/s", renewed.getAsDouble());
        table.row("failed renewals", "", statistics.failedRenewals.sum() - failedBefore);
        List.of(renewals, delays.acknowledged(), delays.lastWatch()).forEach(latency -> latency.addTo(table));
        table.row("changes", "", delays.lastWatch().summary().count());
        table.row(
                "ready replicas",
                "",
                before.getReplicasList().stream()
                        .filter(ReplicaStatus::getReady)
                        .count());
        checkTerm(cluster, table, "the " + name);
        print("\n" + table);
        printTarget("leader", leaderUse, TARGET_LEADER_CORES, "cores");
        printTarget("last watcher", delays.lastWatch().summary().maxMillis() / 1e3, TARGET_LAST_WATCHER_SECONDS, "s");
    }

    private void checkTerm(LaunchedRegistryCluster cluster, ResultTable table, String phase) {
        long current = leaderStatus(cluster).getTerm();
        table.row("new terms", "", current - term);
        if (current != term) {
            failures.add("the term rose from " + term + " to " + current + " during " + phase);
        }
        term = current;
    }

    private void checkLeases(LaunchedRegistryCluster cluster) {
        long expired = Math.max(
                statistics.expired.sum(), ExpiryMetricReader.read(cluster).orElseThrow());
        println("whole run: %d failed renewals, %d expired leases".formatted(statistics.failedRenewals.sum(), expired));
        if (expired > 0) {
            failures.add(expired + " live leases expired");
        }
    }

    private void printTarget(String name, double value, double limit, String unit) {
        println("target: %s <= %s %s: %s (%s)"
                .formatted(name, limit, unit, value <= limit ? "met" : "MISSED", ResultTable.formatNumber(value)));
    }

    private static StatusResponse leaderStatus(LaunchedRegistryCluster cluster) {
        ManagedChannel channel =
                GrpcChannels.builderFor(cluster.address(cluster.leader())).build();
        try {
            return UnaryCalls.start(channel, AdminServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                    .join();
        } finally {
            channel.shutdownNow();
        }
    }

    private static ResultTable newTable(String title) {
        return new ResultTable(title, "unit", "figure");
    }

    private static DoubleSupplier cores(long pid) {
        return rate(() -> ProcessCpu.micros(pid) / 1e6);
    }

    /** Returns the mean increase of a total per second, from now until the result is called. */
    private static DoubleSupplier rate(DoubleSupplier total) {
        double start = total.getAsDouble();
        long startNanos = System.nanoTime();
        return () -> (total.getAsDouble() - start) * 1e9 / (System.nanoTime() - startNanos);
    }

    private static double secondsOf(Runnable step) {
        long startNanos = System.nanoTime();
        step.run();
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
