package io.serviceregistry.bench.benchmark.watch;

import io.grpc.ManagedChannel;
import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.cluster.Jcmd;
import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.cluster.RaftRoleSnapshot;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.proto.v1.WatchRequest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code registry-bench watch}: measures the cost of many watches on one node, and how soon all of them receive a change. */
@Command(
        name = "watch",
        description = {
            "Starts three nodes, opens many watches of one service on one of them, and repeatedly updates an instance.",
            "The writer, watches and nodes share the machine. Latency is measured from the start of the update call."
        })
public final class WatchBenchmarkCommand extends BenchmarkCommand {
    private static final String SERVICE = "watched";
    /** Watches per connection; half of a node's limit of 1,000 streams per connection. */
    private static final int WATCHES_PER_CONNECTION = 500;

    private static final Duration CALL_DEADLINE = Duration.ofSeconds(60);

    @Option(names = "--watches", description = "Number of watches, all on one node.")
    private int watches = 1_000;

    @Option(names = "--instances", description = "Instances of the watched service.")
    private int instances = 2_000;

    @Option(names = "--changes", description = "Number of measured updates.")
    private int changes = 200;

    @Option(names = "--warm-up", description = "Number of warm-up updates.")
    private int warmUp = 200;

    @Option(names = "--leader", description = "Open the watches on the leader instead of a follower.")
    private boolean leader;

    @Override
    public Integer call() {
        print(environment().text());
        // The idle watches may not have been closed yet when the measured watches are opened.
        String settings = "watch: {max-watches: " + Math.min(1_000_000, 3L * watches + 1) + "}\n";
        RegistryCluster cluster = newCluster(3, nodeWithFixedHeap(), settings);
        return runOn(cluster, () -> {
            String id = RaftRoleSnapshot.await(cluster.addresses()).nodes().stream()
                    .filter(each -> each.isLeader() == leader)
                    .findFirst()
                    .orElseThrow()
                    .id();
            println("%d watches on %s, %s".formatted(watches, id, leader ? "the leader" : "a follower"));
            ResultTable table = ResultTable.ofMeasurements();
            List<ManagedChannel> channels = channels(cluster.address(id));
            try (RegistryClient client =
                    cluster.client().callDeadline(CALL_DEADLINE).build()) {
                LoadDriver.preload(SimulatedLoadClient.copies(256, call -> register(client, call.number())), instances);
                measureIdle(table, channels, cluster.jcmd(id));
                measureFanOut(table, channels, client, cluster.process(id).pid());
                long heapBytes = cluster.jcmd(id).heapBytesInUse();
                table.row("heap in use after a collection", "MiB", heapBytes / 1048576.0);
            } finally {
                channels.forEach(ManagedChannel::shutdownNow);
            }
            print(table);
            return true;
        });
    }

    private static CompletableFuture<?> register(RegistryClient client, long number) {
        InstanceSpec instance = InstanceSpec.of(
                        SERVICE, "i-%05d".formatted(number), "http://10.0.0.7:" + (1_024 + number % 60_000))
                .withMetadata(Map.of("version", "1.27.3", "commit", "0f3c9a1e"))
                .withLease(LeasePolicy.withoutTtl());
        return client.async().register(instance);
    }

    private List<ManagedChannel> channels(String address) {
        int count = (watches + WATCHES_PER_CONNECTION - 1) / WATCHES_PER_CONNECTION;
        return Stream.<ManagedChannel>generate(GrpcChannels.builderFor(address)::build)
                .limit(count)
                .toList();
    }

    /** Measures the heap usage of a watch that receives no events. */
    private void measureIdle(ResultTable table, List<ManagedChannel> channels, Jcmd jcmd) {
        WatchRequest nothing = WatchRequest.newBuilder().addServices("nothing").build();
        try (WatchFanOutLoad warm = new WatchFanOutLoad(channels, nothing, channels.size())) {
            long before = jcmd.heapBytesInUse();
            try (WatchFanOutLoad idle = new WatchFanOutLoad(channels, nothing, watches)) {
                long bytes = jcmd.heapBytesInUse() - before;
                table.row("heap of an idle watch", "KiB", bytes / 1024.0 / watches);
            }
        }
    }

    private void measureFanOut(ResultTable table, List<ManagedChannel> channels, RegistryClient client, long pid) {
        WatchRequest request = WatchRequest.newBuilder().addServices(SERVICE).build();
        long openedNanos = System.nanoTime();
        try (WatchFanOutLoad all = new WatchFanOutLoad(channels, request, watches)) {
            table.row("all snapshots of " + instances + " instances", "s", (System.nanoTime() - openedNanos) / 1e9);
            for (int i = 0; i < warmUp; i++) {
                change(all, client, i, new LatencyHistogram("warm-up"));
            }
            LatencyHistogram acknowledged = new LatencyHistogram("change acknowledged");
            LatencyHistogram first = new LatencyHistogram("first watch told");
            LatencyHistogram median = new LatencyHistogram("half of the watches told");
            LatencyHistogram last = new LatencyHistogram("last watch told");
            long bytesBefore = all.bytes();
            long cpuBefore = ProcessCpu.micros(pid);
            for (int i = 0; i < changes; i++) {
                long[] arrivals = change(all, client, warmUp + i, acknowledged);
                first.record(arrivals[0]);
                median.record(arrivals[watches / 2]);
                last.record(arrivals[watches - 1]);
            }
            long cpu = ProcessCpu.micros(pid) - cpuBefore;
            List.of(acknowledged, first, median, last).forEach(latency -> latency.addTo(table));
            double bytes = (all.bytes() - bytesBefore) / (double) changes / watches;
            table.row("bytes to each watch for a change", "B", bytes);
            table.row("CPU of the node for a change", "ms", cpu / 1e3 / changes);
        }
    }

    /**
     * Makes an update, and returns the nanoseconds from the call until each watch received it, in ascending order. The
     * number makes the update unique, because one that repeats the current value produces no event.
     */
    private long[] change(WatchFanOutLoad all, RegistryClient client, int number, LatencyHistogram acknowledged) {
        LockSupport.parkNanos(5_000_000); // Lets the work of the previous change finish.
        InstanceKey key = InstanceKey.of(SERVICE, "i-%05d".formatted(number % instances));
        var update = InstanceUpdate.of(key).withMetadata(Map.of("version", "2." + number, "commit", "0f3c9a1e"));
        long called = System.nanoTime();
        long[] arrivals = all.change(() -> {
            var unused = client.update(update);
            acknowledged.record(System.nanoTime() - called);
        });
        return Arrays.stream(arrivals).map(at -> at - called).toArray();
    }
}
