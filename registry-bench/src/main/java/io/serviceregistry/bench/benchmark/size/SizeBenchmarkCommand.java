package io.serviceregistry.bench.benchmark.size;

import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code registry-bench size}: measures memory, snapshots and recovery times with a very large number of instances. */
@Command(
        name = "size",
        description = {
            "Starts three nodes, registers a large number of instances, and measures heap usage,"
                    + " snapshots and their effect on write latency,",
            "restart time, and the catch-up time of an empty node. The nodes and the load generator share the machine."
        })
public final class SizeBenchmarkCommand extends BenchmarkCommand {
    /** Sets a snapshot interval, so that a snapshot is taken during the write load even if it produces few log entries. */
    private static final String SETTINGS = "raft:\n  snapshot-interval: 60s\n";

    @Option(names = "--instances", description = "Number of instances.")
    private int instances = 1_000_000;

    @Option(names = "--heap", description = "Maximum heap of each node.")
    private String heap = "2g";

    @Option(names = "--rate", description = "Updates per second while a snapshot is written.")
    private int rate = 200;

    @Override
    public Integer call() {
        require(instances >= 1 && rate >= 1, "--instances and --rate must be 1 or more");
        print(environment().text());
        NodeJvmCommand java = node().plusFlags(List.of("-Xmx" + heap));
        RegistryCluster cluster = newCluster(3, java, SETTINGS);
        return runOn(cluster, () -> {
            try (RegistryClient client =
                    cluster.client().callDeadline(Duration.ofSeconds(60)).build()) {
                print(new SizeBenchmark(cluster, client, this::println).run(instances, rate));
            }
            return true;
        });
    }
}
