package io.serviceregistry.bench.benchmark.size;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.cluster.RunDirectory;
import io.serviceregistry.bench.report.RunEnvironment;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code registry-bench size}: measures memory, snapshots and recovery times with a very large number of instances. */
@Command(
        name = "size",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts three nodes, registers a large number of instances, and measures heap usage,"
                    + " snapshots and their effect on write latency,",
            "restart time, and the catch-up time of an empty node. The nodes and the load generator"
                    + " share the machine."
        })
public final class SizeBenchmarkCommand implements Callable<Integer> {
    /** Sets a snapshot interval, so that a snapshot is taken during the write load even if it produces few log entries. */
    private static final String SETTINGS = "raft:\n  snapshot-interval: 60s\n";

    @Option(names = "--instances", defaultValue = "1000000", description = "Number of instances (${DEFAULT-VALUE}).")
    private int instances;

    @Option(names = "--heap", defaultValue = "2g", description = "Heap size of each node (${DEFAULT-VALUE}).")
    private String heap = "";

    @Option(
            names = "--rate",
            defaultValue = "200",
            description = "Updates per second while a snapshot is written (${DEFAULT-VALUE}).")
    private int rate;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        Path checkout = RunDirectory.checkout();
        RunDirectory run = RunDirectory.create(RunDirectory.inTarget(checkout));
        PrintWriter out = spec.commandLine().getOut();
        out.print(RunEnvironment.ofMachine(checkout, run.path()).text());
        Path data = run.path().resolve("registry");
        NodeJvmCommand java = NodeJvmCommand.ofCheckout(checkout)
                .withFlags(List.of(
                        "-Xms" + heap,
                        "-Xmx" + heap,
                        "-XX:+UseG1GC",
                        "-XX:MaxGCPauseMillis=50", // Same as in the systemd unit and the container image.
                        "-XX:+ExitOnOutOfMemoryError"));
        try (RegistryCluster cluster = new RegistryCluster(3, data, java, SETTINGS);
                RegistryClient client = RegistryClient.builder()
                        .addresses(cluster.addresses())
                        .callDeadline(Duration.ofSeconds(60))
                        .build()) {
            cluster.start();
            SizeBenchmark benchmark = new SizeBenchmark(cluster, client, java, data, line -> {
                out.println(line);
                out.flush();
            });
            out.print(benchmark.run(instances, rate));
            out.flush();
        }
        run.delete(data);
        return 0;
    }
}
