package io.serviceregistry.bench.benchmark.watch;

import io.grpc.ManagedChannel;
import io.serviceregistry.bench.cluster.Jcmd;
import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.cluster.RunDirectory;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.bench.report.RunEnvironment;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code registry-bench watch}: measures the cost of many watches on one node, and how soon all of them receive a change. */
@Command(
        name = "watch",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts three nodes, opens many watches of one service on one of them, and repeatedly"
                    + " updates an instance.",
            "The writer, watches and nodes share the machine. Latency is measured from the start of"
                    + " the update call."
        })
public final class WatchBenchmarkCommand implements Callable<Integer> {
    private static final String SERVICE = "watched";
    /** Watches per connection; half of a node's limit of 1,000 streams per connection. */
    private static final int WATCHES_PER_CONNECTION = 500;

    private static final Duration CALL_DEADLINE = Duration.ofSeconds(60);

    @Option(
            names = "--watches",
            defaultValue = "1000",
            description = "Number of watches, all on one node (${DEFAULT-VALUE}).")
    private int watches;

    @Option(
            names = "--instances",
            defaultValue = "2000",
            description = "Instances of the watched service (${DEFAULT-VALUE}).")
    private int instances;

    @Option(names = "--changes", defaultValue = "200", description = "Number of measured updates (${DEFAULT-VALUE}).")
    private int changes;

    @Option(names = "--warm-up", defaultValue = "200", description = "Number of warm-up updates (${DEFAULT-VALUE}).")
    private int warmUp;

    @Option(names = "--leader", description = "Open the watches on the leader instead of a follower.")
    private boolean leader;

    /** Number of updates made so far. Makes each update unique, because an update that repeats the current value produces no event. */
    private int changeCount;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        var checkout = RunDirectory.checkout();
        RunDirectory run = RunDirectory.create(RunDirectory.inTarget(checkout));
        PrintWriter out = spec.commandLine().getOut();
        out.print(RunEnvironment.ofMachine(checkout, run.path()).text());
        NodeJvmCommand java =
                NodeJvmCommand.ofCheckout(checkout).withFlags(List.of("-Xms1g", "-Xmx1g", "-XX:+UseG1GC"));
        // The idle watches may not have been closed yet when the measured watches are opened.
        String settings = "watch: {max-watches: " + Math.min(1_000_000, 3L * watches + 1) + "}\n";
        try (RegistryCluster cluster = new RegistryCluster(3, run.path().resolve("registry"), java, settings);
                RegistryClient client = RegistryClient.builder()
                        .addresses(cluster.addresses())
                        .callDeadline(CALL_DEADLINE)
                        .build()) {
            cluster.start();
            String leaderId = client.discover(ServiceQuery.of("none")).header().leaderId();
            String node = cluster.ids().stream()
                    .filter(id -> id.equals(leaderId) == leader)
                    .findFirst()
                    .orElseThrow();
            out.printf("%d watches on %s, %s%n", watches, node, leader ? "the leader" : "a follower");
            out.flush();
            register(client);
            Jcmd jcmd = new Jcmd(java.javaHome(), cluster.process(node).pid());
            ResultTable table = new ResultTable("measure", "unit", "figure");
            List<ManagedChannel> channels = channels(cluster.address(node));
            try {
                measureIdle(table, channels, jcmd);
                measureFanOut(table, channels, client, cluster.process(node).pid());
                table.row(
                        "heap in use after a collection",
                        "MiB",
                        ResultTable.formatNumber(jcmd.heapBytesInUse() / 1048576.0));
            } finally {
                channels.forEach(ManagedChannel::shutdownNow);
            }
            out.print(table);
            out.flush();
        }
        run.delete(run.path().resolve("registry"));
        return 0;
    }

    private void register(RegistryClient client) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (int i = 0; i < instances; i++) {
            all.add(client.async()
                    .register(InstanceSpec.of(SERVICE, "i-%05d".formatted(i), "http://10.0.0.7:" + (1_024 + i % 60_000))
                            .withMetadata(Map.of("version", "1.27.3", "commit", "0f3c9a1e"))
                            .withLease(LeasePolicy.withoutTtl())));
            if (all.size() == 256) {
                CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).join();
                all.clear();
            }
        }
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).join();
    }

    private List<ManagedChannel> channels(String address) {
        List<ManagedChannel> channels = new ArrayList<>();
        for (int i = 0; i < (watches + WATCHES_PER_CONNECTION - 1) / WATCHES_PER_CONNECTION; i++) {
            channels.add(GrpcChannels.builderFor(address).build());
        }
        return channels;
    }

    /** Measures the heap usage of a watch that receives no events. */
    private void measureIdle(ResultTable table, List<ManagedChannel> channels, Jcmd jcmd) {
        WatchRequest nothing = WatchRequest.newBuilder().addServices("nothing").build();
        try (WatchFanOut warm = new WatchFanOut(channels, nothing, channels.size())) {
            long before = jcmd.heapBytesInUse();
            try (WatchFanOut measureIdle = new WatchFanOut(channels, nothing, watches)) {
                long bytes = jcmd.heapBytesInUse() - before;
                table.row("heap of an idle watch", "KiB", ResultTable.formatNumber(bytes / 1024.0 / watches));
            }
        }
    }

    private void measureFanOut(ResultTable table, List<ManagedChannel> channels, RegistryClient client, long pid) {
        WatchRequest request = WatchRequest.newBuilder().addServices(SERVICE).build();
        long openedNanos = System.nanoTime();
        try (WatchFanOut all = new WatchFanOut(channels, request, watches)) {
            table.row(
                    "all snapshots of " + instances + " instances",
                    "s",
                    ResultTable.formatNumber((System.nanoTime() - openedNanos) / 1e9));
            for (int i = 0; i < warmUp; i++) {
                change(all, client);
            }
            LatencyHistogram acknowledged = new LatencyHistogram("change acknowledged");
            LatencyHistogram first = new LatencyHistogram("first watch told");
            LatencyHistogram median = new LatencyHistogram("half of the watches told");
            LatencyHistogram last = new LatencyHistogram("last watch told");
            long bytesBefore = all.bytes();
            long cpuBefore = ProcessCpu.micros(pid);
            for (int i = 0; i < changes; i++) {
                Change change = change(all, client);
                acknowledged.record(change.acknowledgedAfter());
                first.record(change.arrivalAfter(0));
                median.record(change.arrivalAfter(watches / 2));
                last.record(change.arrivalAfter(watches - 1));
            }
            long cpu = ProcessCpu.micros(pid) - cpuBefore;
            List.of(acknowledged, first, median, last).forEach(latency -> latency.addTo(table));
            double bytes = (all.bytes() - bytesBefore) / (double) changes / watches;
            table.row("bytes to each watch for a change", "B", ResultTable.formatNumber(bytes));
            table.row("CPU of the node for a change", "ms", ResultTable.formatNumber(cpu / 1e3 / changes));
        }
    }

    /** The times at which one change was requested, acknowledged, and received by each watch. */
    private record Change(long calledNanos, long acknowledgedNanos, long[] arrivalNanos) {
        long acknowledgedAfter() {
            return acknowledgedNanos - calledNanos;
        }

        long arrivalAfter(int rank) {
            return arrivalNanos[rank] - calledNanos;
        }
    }

    private Change change(WatchFanOut all, RegistryClient client) {
        int number = changeCount++;
        LockSupport.parkNanos(5_000_000); // Lets the work of the previous change finish.
        InstanceKey key = InstanceKey.of(SERVICE, "i-%05d".formatted(number % instances));
        InstanceUpdate update =
                InstanceUpdate.of(key).withMetadata(Map.of("version", "2." + number, "commit", "0f3c9a1e"));
        long[] acknowledged = new long[1];
        long called = System.nanoTime();
        long[] measureFanOut = all.change(() -> {
            var unused = client.update(update);
            acknowledged[0] = System.nanoTime();
        });
        return new Change(called, acknowledged[0], measureFanOut);
    }
}
