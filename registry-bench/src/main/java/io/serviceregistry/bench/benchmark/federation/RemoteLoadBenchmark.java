package io.serviceregistry.bench.benchmark.federation;

import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;

/** Measures how east's mirror keeps up with a high rate of changes in west, and compares the growth of east's log with an idle period. */
final class RemoteLoadBenchmark {
    private static final int TARGET_PER_SECOND = 1_000;

    /** Above the target, because the measured time includes the latency of the last write. */
    private static final int OFFERED_PER_SECOND = 1_100;

    private static final int CHANGES = 20 * OFFERED_PER_SECOND;
    private static final int WRITERS = 256;

    private final HomeCluster east;
    private final HomeCluster west;
    private final InstanceNameGenerator names = new InstanceNameGenerator("load");

    RemoteLoadBenchmark(HomeCluster east, HomeCluster west) {
        this.east = east;
        this.west = west;
    }

    /** Registers new instances in west, after half as many for the warm-up. West's namespace must be mirrored already. */
    String run() {
        register(CHANGES / 2);
        long instancesBefore = west.instances();
        east.awaitMirrors(west.name(), instancesBefore);

        long startIndex = east.commitIndex();
        long eastCpuBefore = east.cpuMicros();
        long startNanos = System.nanoTime();
        register(CHANGES);
        long writtenNanos = System.nanoTime();
        long changes = west.instances() - instancesBefore;
        east.awaitMirrors(west.name(), instancesBefore + changes);
        long mirroredNanos = System.nanoTime();
        long eastCpu = east.cpuMicros() - eastCpuBefore;
        long loadedIndex = east.commitIndex();
        Polling.sleep(Duration.ofNanos(mirroredNanos - startNanos));

        double perSecond = changes * 1e9 / (mirroredNanos - startNanos);
        ResultTable table = ResultTable.ofMeasurements();
        table.row("remote changes under load", "", changes);
        table.row("  mirrored on every node", "1/s", perSecond);
        table.row("  from the last write until every node has it", "ms", (mirroredNanos - writtenNanos) / 1e6);
        table.row("  CPU for each local node and change", "us", (double) eastCpu / east.nodes() / changes);
        table.row("  entries added to the local log", "", loadedIndex - startIndex);
        table.row("  the same, in an equally long idle period", "", east.commitIndex() - loadedIndex);
        return table
                + "target: %d mirrored changes per second: %s"
                        .formatted(TARGET_PER_SECOND, perSecond >= TARGET_PER_SECOND ? "met" : "MISSED");
    }

    private void register(int count) {
        LoadDriver.runCalls(
                SimulatedLoadClient.copies(WRITERS, call -> west.register(names.next())), OFFERED_PER_SECOND, count);
    }
}
