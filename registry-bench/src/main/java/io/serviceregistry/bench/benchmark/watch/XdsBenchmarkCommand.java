package io.serviceregistry.bench.benchmark.watch;

import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.ReportedStatus;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code registry-bench xds}: measures the cost of many xDS clients on one node, and how soon all of them receive a change. */
@Command(
        name = "xds",
        description = {
            "Starts three nodes, connects many xDS clients of one service to one of them, and repeatedly drains and"
                    + " undrains an instance.",
            "The writer, clients and nodes share the machine. Latency is measured from the start of the update call, so"
                    + " it includes the commit. Each update follows the previous push at once, so it also includes the"
                    + " node's minimum interval between pushes."
        })
public final class XdsBenchmarkCommand extends FanOutBenchmarkCommand {
    @Option(names = "--clients", description = "Number of xDS clients, each with its own connection to one node.")
    private int clients = 1_000;

    public XdsBenchmarkCommand() {
        super(100, "client");
    }

    @Override
    public Integer call() {
        return run(clients, "xDS clients", "xds: {enabled: true}\n");
    }

    @Override
    void measure(Run run) {
        long heapBefore = run.heapBytesInUse();
        long openedNanos = System.nanoTime();
        try (GrpcChannels channels = new GrpcChannels(List.of(run.address()), clients)) {
            ChangeArrivals arrivals = new ChangeArrivals(clients);
            for (int i = 0; i < clients; i++) {
                SimulatedXdsClient.start(i, channels.forIndex(i), SERVICE, arrivals);
            }
            arrivals.awaitSynced();
            run.table()
                    .row("all clients have " + instances + " endpoints", "s", (System.nanoTime() - openedNanos) / 1e9);
            measureChanges(run, arrivals);
            double heapBytes = run.heapBytesInUse() - (double) heapBefore;
            run.table().row("heap of a client and its connection", "KiB", heapBytes / 1024 / clients);
        }
    }

    @Override
    InstanceUpdate update(int number) {
        return InstanceUpdate.of(instanceKey(number / 2 % instances))
                .withStatus(number % 2 == 0 ? ReportedStatus.DRAINING : ReportedStatus.UP);
    }
}
