package io.serviceregistry.bench.benchmark.watch;

import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.cluster.RaftRoleSnapshot;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Option;

/** The base of the benchmarks that open many streams of one service on one node, and measure how soon all of them receive a change. */
abstract class FanOutBenchmarkCommand extends BenchmarkCommand {
    static final String SERVICE = "watched";

    private static final Duration CALL_DEADLINE = Duration.ofSeconds(60);

    @Option(names = "--instances", description = "Instances of the service.")
    int instances;

    @Option(names = "--changes", description = "Number of measured updates.")
    private int changes = 200;

    @Option(names = "--warm-up", description = "Number of warm-up updates.")
    private int warmUp = 200;

    @Option(names = "--leader", description = "Open the streams on the leader instead of a follower.")
    private boolean leader;

    private final String subscriber;

    /** The node that serves the streams, a client that writes to its cluster, and the table for the results. */
    record Run(RegistryCluster cluster, String nodeId, RegistryClient client, ResultTable table) {
        String address() {
            return cluster.address(nodeId);
        }

        long heapBytesInUse() {
            return cluster.jcmd(nodeId).heapBytesInUse();
        }
    }

    /** Creates a command with a default for {@code --instances}, and the word for a stream's receiver in the results. */
    FanOutBenchmarkCommand(int instances, String subscriber) {
        this.instances = instances;
        this.subscriber = subscriber;
    }

    /** Opens the streams, and adds the results to the table. The instances are registered. */
    abstract void measure(Run run);

    /** Returns the update with this number, which must differ from the state that the previous updates have left. */
    abstract InstanceUpdate update(int number);

    /** Runs the benchmark on three nodes with additional settings, and returns the exit code. */
    final int run(int streams, String plural, String settings) {
        require(
                streams > 0 && instances > 0 && changes > 0,
                "the " + plural + ", instances and changes must be at least 1");
        print(environment().text());
        // Streams of an earlier measurement may not have been closed yet when the next ones are opened.
        String limit = "watch: {max-watches: " + Math.min(1_000_000, 3L * streams + 1) + "}\n";
        RegistryCluster cluster = newCluster(3, node(), limit + settings);
        return runOn(cluster, () -> {
            String id = RaftRoleSnapshot.await(cluster.addresses()).nodes().stream()
                    .filter(each -> each.isLeader() == leader)
                    .findFirst()
                    .orElseThrow()
                    .id();
            println("%d %s on %s, %s".formatted(streams, plural, id, leader ? "the leader" : "a follower"));
            ResultTable table = ResultTable.ofMeasurements();
            try (RegistryClient client =
                    cluster.client().callDeadline(CALL_DEADLINE).build()) {
                LoadDriver.preload(SimulatedLoadClient.copies(256, call -> register(client, call.number())), instances);
                measure(new Run(cluster, id, client, table));
            }
            print(table);
            return true;
        });
    }

    static InstanceKey instanceKey(long number) {
        return InstanceKey.of(SERVICE, "i-%05d".formatted(number));
    }

    private static CompletableFuture<?> register(RegistryClient client, long number) {
        String uri = "http://10.0.0.%d:%d".formatted(7 + number / 60_000, 1_024 + number % 60_000);
        InstanceSpec instance = InstanceSpec.of(SERVICE, instanceKey(number).instanceId(), uri)
                .withMetadata(Map.of("version", "1.27.3", "commit", "0f3c9a1e"))
                .withLease(LeasePolicy.withoutTtl());
        return client.async().register(instance);
    }

    /** Makes the updates one after another, and adds their latencies and costs to the table. */
    final void measureChanges(Run run, ChangeArrivals all) {
        for (int i = 0; i < warmUp; i++) {
            change(all, run.client(), i, new LatencyHistogram("warm-up"));
        }
        LatencyHistogram acknowledged = new LatencyHistogram("change acknowledged");
        LatencyHistogram first = new LatencyHistogram("first " + subscriber + " notified");
        LatencyHistogram median = new LatencyHistogram("median " + subscriber + " notified");
        LatencyHistogram last = new LatencyHistogram("last " + subscriber + " notified");
        long pid = run.cluster().process(run.nodeId()).pid();
        long bytesBefore = all.bytes();
        long cpuBefore = ProcessCpu.micros(pid);
        for (int i = 0; i < changes; i++) {
            long[] arrivals = change(all, run.client(), warmUp + i, acknowledged);
            first.record(arrivals[0]);
            median.record(arrivals[arrivals.length / 2]);
            last.record(arrivals[arrivals.length - 1]);
        }
        long cpu = ProcessCpu.micros(pid) - cpuBefore;
        List.of(acknowledged, first, median, last).forEach(latency -> latency.addTo(run.table()));
        double bytes = (all.bytes() - bytesBefore) / (double) changes / all.streams();
        run.table().row("bytes to each " + subscriber + " for a change", "B", bytes);
        run.table().row("CPU of the node for a change", "ms", cpu / 1e3 / changes);
    }

    /** Makes an update, and returns the nanoseconds from the call until each stream received it, in ascending order. */
    private long[] change(ChangeArrivals all, RegistryClient client, int number, LatencyHistogram acknowledged) {
        LockSupport.parkNanos(5_000_000); // Lets the work of the previous change finish.
        InstanceUpdate update = update(number);
        long called = System.nanoTime();
        long[] arrivals = all.change(() -> {
            var unused = client.update(update);
            acknowledged.record(System.nanoTime() - called);
        });
        return Arrays.stream(arrivals).map(at -> at - called).toArray();
    }
}
