package io.serviceregistry.bench.benchmark.size;

import io.serviceregistry.bench.benchmark.size.SnapshotDurationPoller.Snapshot;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.LoadPhases;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.bench.load.RegistryLoadTarget;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.load.Workload;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.RemoveMemberRequest;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Registers a very large number of instances on three nodes, then measures renewals, heap usage, a snapshot, a restart and the replacement
 * of a node.
 */
final class SizeBenchmark {
    /** Maximum number of services whose first instance the write load updates round-robin. */
    private static final int WRITTEN_SERVICES = 10_000;

    /** Maximum number of updates in flight; enough that none waits for another during a stall. */
    private static final int WRITERS = 20_000;

    private static final String PREFIX = "size";
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private static final int CONNECTIONS_PER_NODE = 2;
    private static final Duration TTL = Duration.ofHours(24);
    private static final double RENEW_SECONDS = 10;
    private static final double MEBI = 1 << 20;

    private final RegistryCluster cluster;
    private final RegistryClient client;
    private final Consumer<String> progress;
    private final ResultTable table = ResultTable.ofMeasurements();

    SizeBenchmark(RegistryCluster cluster, RegistryClient client, Consumer<String> progress) {
        this.cluster = cluster;
        this.client = client;

        this.progress = progress;
    }

    ResultTable run(int instances, int perSecond) {
        populate(instances);
        for (String id : cluster.ids()) {
            row("heap of " + id + " after a collection", "MiB", cluster.jcmd(id).heapBytesInUse() / MEBI);
        }
        snapshot(perSecond, Math.min(WRITTEN_SERVICES, (instances - 1) / InstanceNameGenerator.PER_SERVICE + 1));
        List<String> followers =
                cluster.ids().stream().filter(id -> !id.equals(leader())).toList();
        restart(followers.get(0));
        replace(followers.get(1));
        return table;
    }

    private void populate(int instances) {

        progress.accept(String.format(Locale.ROOT, "registering %,d instances", instances));
        long start = System.nanoTime();
        try (RegistryLoadTarget target = new RegistryLoadTarget(cluster.addresses(), CONNECTIONS_PER_NODE, TTL, 1)) {
            long[] leases = target.preload(new InstanceNameGenerator(PREFIX), instances);
            row("registered", "/s", instances / seconds(start));
            renew(target, leases);
        }
    }

    /** Renews each lease every ten seconds, 100 per message. Runs one round to warm up and measures the second. */
    private void renew(RegistryLoadTarget target, long[] leases) {
        int perMessage = Math.min(100, leases.length);
        int messages = leases.length / perMessage;
        var size = new Workload.Size(messages, 256, perMessage, 1, LoadTarget.ReadMode.LOCAL, 1);
        var callers = Workload.RENEW.callers(target, size, new InstanceNameGenerator(PREFIX), leases);
        LoadPhases round = LoadPhases.ofSeconds(0, RENEW_SECONDS);
        LoadDriver.run(callers, messages / RENEW_SECONDS, round);
        String leader = leader();
        long before = cluster.cpuMicros(leader);
        long start = System.nanoTime();
        LoadResult renewed = LoadDriver.run(callers, messages / RENEW_SECONDS, round);
        double cpu = (cluster.cpuMicros(leader) - before) / 1e4 / seconds(start);
        row("CPU of the leader while all are renewed every 10 s", "% of a core", cpu);
        row("renewed", "/s", renewed.items() / seconds(start));
    }

    private void snapshot(int perSecond, int services) {
        progress.accept(
                "sending %d updates per second until the leader has written its next snapshot".formatted(perSecond));
        InstanceNameGenerator names = new InstanceNameGenerator(PREFIX);
        Map<Long, Long> latencyByDueTime = new ConcurrentHashMap<>();
        List<SimulatedLoadClient> writers = SimulatedLoadClient.copies(WRITERS, call -> {
            InstanceKey key = InstanceKey.of(names.service(call.number() % services), "i-0");
            return client.async()
                    .update(InstanceUpdate.of(key).withWeight(1 + (int) (call.number() % 1_000)))
                    .thenRun(() -> latencyByDueTime.put(call.dueNanos(), System.nanoTime() - call.dueNanos()));
        });
        LoadDriver updates = LoadDriver.startUntilClosed(writers, perSecond);
        Snapshot written;
        try (updates) {
            written = new SnapshotDurationPoller(cluster.dataDirectory(leader())).awaitNext();
        }
        long start = written.startNanos();
        row("snapshot of the leader", "MiB", written.bytes() / MEBI);
        row("written in", "s", written.seconds());
        changes("while it was written", latencyByDueTime, start, written.endNanos());
        changes("in as long a time before", latencyByDueTime, start - (written.endNanos() - start), start);
        row("changes that failed", "", (double) updates.result().failures());
    }

    private void changes(String when, Map<Long, Long> latencyByDueTime, long fromNanos, long toNanos) {
        LatencyHistogram latency = new LatencyHistogram("a change " + when);
        latencyByDueTime.forEach((due, nanos) -> {
            if (due - fromNanos >= 0 && due - toNanos < 0) {
                latency.record(nanos);
            }
        });
        if (latency.summary().count() > 0) {
            row(latency.summary().name() + ", p50", "ms", latency.summary().p50Millis());
            row(latency.summary().name() + ", max", "ms", latency.summary().maxMillis());
        }
    }

    private void restart(String id) {
        progress.accept("killing and restarting " + id);
        cluster.process(id).kill();
        long start = System.nanoTime();
        cluster.start(id);
        awaitReady(id);
        row("restart of a follower until it is ready", "s", seconds(start));
    }

    private void replace(String id) {
        progress.accept("replacing " + id + " with an empty node");
        AdminCalls.of(client)
                .call(
                        AdminServiceGrpc.getRemoveMemberMethod(),
                        RemoveMemberRequest.newBuilder().setNodeId(id).build());
        cluster.process(id).kill();
        cluster.wipe(id);
        cluster.start(id);
        long[] start = new long[1];
        Polling.retry("add " + id, TIMEOUT, POLL_INTERVAL, RegistryException.class, () -> {
            start[0] = System.nanoTime();
            AdminCalls.of(client).call(AdminServiceGrpc.getAddMemberMethod(), cluster.asMember(id));
        });
        awaitReady(id);
        row("a blank node until it has caught up, votes and is ready", "s", seconds(start[0]));
    }

    private void awaitReady(String id) {
        Polling.await(id + " to become ready", TIMEOUT, POLL_INTERVAL, () -> {
            try {
                return AdminCalls.of(client)
                        .at(cluster.address(id))
                        .call(AdminServiceGrpc.getStatusMethod())
                        .getReady();
            } catch (RegistryException e) {
                return false;
            }
        });
    }

    private String leader() {
        return client.discover(ServiceQuery.of("none")).header().leaderId();
    }

    private void row(String measure, String unit, double value) {
        table.row(measure, unit, value);
        progress.accept("  %s: %s %s".formatted(measure, ResultTable.formatNumber(value), unit));
    }

    private static double seconds(long sinceNanos) {
        return (System.nanoTime() - sinceNanos) / 1e9;
    }
}
