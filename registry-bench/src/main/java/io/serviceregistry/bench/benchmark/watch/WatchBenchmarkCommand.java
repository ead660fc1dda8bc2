package io.serviceregistry.bench.benchmark.watch;

import io.grpc.ManagedChannel;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.proto.v1.WatchRequest;
import java.util.List;
import java.util.Map;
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
public final class WatchBenchmarkCommand extends FanOutBenchmarkCommand {
    /** Watches per connection; half of a node's limit of 1,000 streams per connection. */
    private static final int WATCHES_PER_CONNECTION = 500;

    @Option(names = "--watches", description = "Number of watches, all on one node.")
    private int watches = 1_000;

    public WatchBenchmarkCommand() {
        super(2_000, "watch");
    }

    @Override
    public Integer call() {
        return run(watches, "watches", "");
    }

    @Override
    void measure(Run run) {
        List<ManagedChannel> channels = channels(run.address());
        try {
            measureIdle(run, channels);
            measureFanOut(run, channels);
            run.table().row("heap in use after a collection", "MiB", run.heapBytesInUse() / 1048576.0);
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    @Override
    InstanceUpdate update(int number) {
        return InstanceUpdate.of(instanceKey(number % instances))
                .withMetadata(Map.of("version", "2." + number, "commit", "0f3c9a1e"));
    }

    private List<ManagedChannel> channels(String address) {
        int count = (watches + WATCHES_PER_CONNECTION - 1) / WATCHES_PER_CONNECTION;
        return Stream.<ManagedChannel>generate(GrpcChannels.builderFor(address)::build)
                .limit(count)
                .toList();
    }

    /** Measures the heap usage of a watch that receives no events. */
    private void measureIdle(Run run, List<ManagedChannel> channels) {
        WatchRequest nothing = WatchRequest.newBuilder().addServices("nothing").build();
        try (WatchFanOutLoad warm = new WatchFanOutLoad(channels, nothing, channels.size())) {
            long before = run.heapBytesInUse();
            try (WatchFanOutLoad idle = new WatchFanOutLoad(channels, nothing, watches)) {
                long bytes = run.heapBytesInUse() - before;
                run.table().row("heap of an idle watch", "KiB", bytes / 1024.0 / watches);
            }
        }
    }

    private void measureFanOut(Run run, List<ManagedChannel> channels) {
        WatchRequest request = WatchRequest.newBuilder().addServices(SERVICE).build();
        long openedNanos = System.nanoTime();
        try (WatchFanOutLoad all = new WatchFanOutLoad(channels, request, watches)) {
            run.table()
                    .row("all snapshots of " + instances + " instances", "s", (System.nanoTime() - openedNanos) / 1e9);
            measureChanges(run, all.arrivals());
        }
    }
}
