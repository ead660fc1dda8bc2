package io.serviceregistry.bench.benchmark.size;

import io.serviceregistry.bench.benchmark.size.FixedRateUpdater.Change;
import io.serviceregistry.bench.benchmark.size.SnapshotObserver.Snapshot;
import io.serviceregistry.bench.cluster.DirectoryTree;
import io.serviceregistry.bench.cluster.Jcmd;
import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.InstanceNames;
import io.serviceregistry.bench.load.InstancePreloader;
import io.serviceregistry.bench.load.LoadCaller;
import io.serviceregistry.bench.load.LoadPhases;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.bench.load.OpenLoopDriver;
import io.serviceregistry.bench.load.RegistryLoadTarget;
import io.serviceregistry.bench.load.Workload;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.client.Member;
import io.serviceregistry.client.NewMember;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Registers a very large number of instances on three nodes, then measures renewals, heap usage, a snapshot, a restart and the replacement
 * of a node.
 */
final class SizeBenchmark {
    static final String PREFIX = "size";

    /** Number of services whose first instance the write load updates round-robin. */
    static final int WRITTEN_SERVICES = 10_000;

    private static final int CONNECTIONS_PER_NODE = 2;
    private static final Duration TTL = Duration.ofHours(24);
    private static final long TIMEOUT_NANOS = Duration.ofMinutes(5).toNanos();
    private static final double RENEW_SECONDS = 10;
    private static final double MEBI = 1 << 20;

    private final RegistryCluster cluster;
    private final RegistryClient client;
    private final NodeJvmCommand java;
    private final Path data;
    private final Consumer<String> progress;
    private final ResultTable table = new ResultTable("measure", "unit", "figure");

    SizeBenchmark(
            RegistryCluster cluster, RegistryClient client, NodeJvmCommand java, Path data, Consumer<String> progress) {
        this.cluster = cluster;
        this.client = client;
        this.java = java;
        this.data = data;
        this.progress = progress;
    }

    ResultTable run(int instances, int perSecond) {
        populate(instances);
        for (String id : cluster.ids()) {
            long bytes = new Jcmd(java.javaHome(), cluster.process(id).pid()).heapBytesInUse();
            row("heap of " + id + " after a collection", "MiB", bytes / MEBI);
        }
        snapshot(perSecond);
        List<String> followers =
                cluster.ids().stream().filter(id -> !id.equals(leader())).toList();
        restart(followers.get(0));
        replace(followers.get(1));
        return table;
    }

    private void populate(int instances) {
        cluster.ids().forEach(id -> await(id + " is ready", () -> isReady(id)));
        progress.accept("registering %,d instances".formatted(instances));
        long start = System.nanoTime();
        try (RegistryLoadTarget target = new RegistryLoadTarget(cluster.addresses(), CONNECTIONS_PER_NODE, TTL, 1)) {
            long[] leases = InstancePreloader.register(target, new InstanceNames(PREFIX), instances);
            row("registered", "/s", instances / seconds(start));
            renew(target, leases);
        }
    }

    /** Renews each lease every ten seconds, 100 per message. Runs one round to warm up and measures the second. */
    private void renew(RegistryLoadTarget target, long[] leases) {
        int perMessage = Math.min(100, leases.length);
        int messages = leases.length / perMessage;
        List<LoadCaller> callers = Workload.RENEW.callers(
                target,
                new Workload.Size(messages, 256, perMessage, 1, LoadTarget.ReadMode.LOCAL, 1),
                new InstanceNames(PREFIX),
                leases);
        LoadPhases round = LoadPhases.ofSeconds(0, RENEW_SECONDS);
        OpenLoopDriver.run(callers, messages / RENEW_SECONDS, round);
        long leader = cluster.process(leader()).pid();
        long before = ProcessCpu.micros(leader);
        long start = System.nanoTime();
        LoadResult renewed = OpenLoopDriver.run(callers, messages / RENEW_SECONDS, round);
        row(
                "CPU of the leader while all are renewed every 10 s",
                "% of a core",
                (ProcessCpu.micros(leader) - before) / 1e4 / seconds(start));
        row("renewed", "/s", renewed.items() / seconds(start));
    }

    private void snapshot(int perSecond) {
        progress.accept(
                "sending %d updates per second until the leader has written its next snapshot".formatted(perSecond));
        try (FixedRateUpdater writer = new FixedRateUpdater(client, perSecond)) {
            Snapshot written = new SnapshotObserver(data.resolve(leader())).awaitNext();
            long length = written.endNanos() - written.startNanos();
            LockSupport.parkNanos(Duration.ofSeconds(2).toNanos()); // Waits for the responses to the last updates.
            row("snapshot of the leader", "MiB", written.bytes() / MEBI);
            row("written in", "s", written.seconds());
            changes("while it was written", writer.between(written.startNanos(), written.endNanos()));
            changes("in as long a time before", writer.between(written.startNanos() - length, written.startNanos()));
            row("changes that failed", "", writer.failed());
        }
    }

    private void changes(String when, List<Change> changes) {
        LatencyHistogram latency = new LatencyHistogram("a change " + when);
        changes.forEach(change -> latency.record(change.latencyNanos()));
        if (!changes.isEmpty()) {
            row(latency.summary().name() + ", p50", "ms", latency.summary().p50Millis());
            row(latency.summary().name() + ", max", "ms", latency.summary().maxMillis());
        }
    }

    private void restart(String id) {
        progress.accept("killing and restarting " + id);
        cluster.process(id).kill();
        long start = System.nanoTime();
        cluster.start(id);
        await(id + " is ready", () -> isReady(id));
        row("restart of a follower until it is ready", "s", seconds(start));
    }

    private void replace(String id) {
        progress.accept("replacing " + id + " with an empty node");
        Member member = client.listMembers().members().stream()
                .filter(each -> each.nodeId().equals(id))
                .findFirst()
                .orElseThrow();
        client.removeMember(id);
        cluster.process(id).kill();
        DirectoryTree.delete(data.resolve(id));
        cluster.start(id);
        NewMember added = new NewMember(
                id, member.grpcAddress(), member.peerAddress(), member.raftAddress(), member.httpAddress());
        long[] start = new long[1];
        await(id + " is added", () -> {
            start[0] = System.nanoTime();
            return succeeds(() -> client.addMember(added));
        });
        await(id + " is ready", () -> isReady(id));
        row("a blank node until it has caught up, votes and is ready", "s", seconds(start[0]));
    }

    private boolean isReady(String id) {
        boolean[] ready = new boolean[1];
        return succeeds(() -> ready[0] = client.status(cluster.address(id)).ready()) && ready[0];
    }

    private static boolean succeeds(Runnable call) {
        try {
            call.run();
            return true;
        } catch (RegistryException e) {
            return false;
        }
    }

    private String leader() {
        return client.discover(ServiceQuery.of("none")).header().leaderId();
    }

    private void row(String measure, String unit, double value) {
        table.row(measure, unit, ResultTable.formatNumber(value));
        progress.accept("  %s: %s %s".formatted(measure, ResultTable.formatNumber(value), unit));
    }

    private static double seconds(long sinceNanos) {
        return (System.nanoTime() - sinceNanos) / 1e9;
    }

    private static void await(String description, BooleanSupplier condition) {
        long until = System.nanoTime() + TIMEOUT_NANOS;
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - until > 0) {
                throw new IllegalStateException("timed out after five minutes waiting until " + description);
            }
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }
}
