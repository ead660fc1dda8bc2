package io.serviceregistry.bench.benchmark.federation;

import io.grpc.MethodDescriptor;
import io.serviceregistry.bench.cluster.TwoDatacenters;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.LoadPhases;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.load.UnaryCalls;
import io.serviceregistry.bench.report.PairedComparison;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.Remote;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Measures the costs of east's mirror of west: its first synchronization, its heap, and its reads. Both clusters have equal services. */
final class MirrorBenchmark {
    private static final double TARGET_RATIO = 1.2;
    private static final int CALLERS = 256;
    private static final int MAX_READ_SERVICES = 100;
    private static final double RAMP_UP_SECONDS = 0.25;
    private static final int WARM_UP_PAIRS = 2;

    /** An empty namespace. Mirroring it first keeps the one-time costs of a link, such as loading classes, out of the results. */
    private static final String EMPTY_NAMESPACE = "empty";

    private record ReadRun(double perSecond, double cpuMicros) {}

    private final TwoDatacenters datacenters;
    private final HomeCluster east;
    private final HomeCluster west;
    private final int instances;

    MirrorBenchmark(TwoDatacenters datacenters, HomeCluster east, HomeCluster west, int instances) {
        this.datacenters = datacenters;
        this.east = east;
        this.west = west;
        this.instances = instances;
    }

    /** Starts to mirror west's namespace. The time runs from the acknowledgement of the setting until every node has all instances. */
    ResultTable measureFirstSynchronization() {
        Remote.Builder link = west.link().addNamespaces(EMPTY_NAMESPACE);
        TwoDatacenters.setRemote(east.cluster(), link);
        east.awaitMirrors(EMPTY_NAMESPACE, 0);
        double heapBefore = east.heapBytes();
        long bytesBefore = datacenters.linkBytes();
        TwoDatacenters.setRemote(east.cluster(), link.addNamespaces(west.name()));
        long startNanos = System.nanoTime();
        east.awaitMirrors(west.name(), instances);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        double bytesPerNode = (double) (datacenters.linkBytes() - bytesBefore) / east.nodes();

        ResultTable table = ResultTable.ofMeasurements();
        table.row("first synchronization of all nodes", "s", seconds);
        table.row("  traffic for each node", "KiB", bytesPerNode / 1024);
        table.row("  traffic for each node and instance", "bytes", bytesPerNode / instances);
        table.row("heap per mirrored instance", "bytes", (east.heapBytes() - heapBefore) / instances);
        return table;
    }

    /** Compares reads of the mirror with LOCAL reads of equal local services, on the same nodes. The order alternates between pairs. */
    String measureReads(int pairs, double seconds) {
        // A mirror has no lease state, so the local reads omit it too. Both responses then have the same size.
        DiscoverRequest.Builder request = DiscoverRequest.newBuilder()
                .setWithoutLeaseState(true)
                .setRead(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_LOCAL));
        List<SimulatedLoadClient> localCallers =
                callers(DiscoveryServiceGrpc.getDiscoverMethod(), request.setNamespace(east.name()));
        List<SimulatedLoadClient> mirrorCallers = callers(
                FederationServiceGrpc.getDiscoverInClusterMethod(),
                request.setNamespace(west.name()).setCluster(west.name()));
        LoadPhases phases = LoadPhases.ofSeconds(RAMP_UP_SECONDS, seconds);
        List<ReadRun> local = new ArrayList<>();
        List<ReadRun> mirror = new ArrayList<>();
        for (int pair = 0; pair < WARM_UP_PAIRS + pairs; pair++) {
            if (pair % 2 == 0) {
                local.add(run(localCallers, phases));
            }
            mirror.add(run(mirrorCallers, phases));
            if (pair % 2 == 1) {
                local.add(run(localCallers, phases));
            }
        }
        // The local reads take the first column, so that each ratio is the cost of a mirror read relative to a local
        // one.
        List<PairedComparison> comparisons = List.of(
                PairedComparison.ofCost(
                        "CPU per read",
                        "us",
                        measured(local, ReadRun::cpuMicros),
                        measured(mirror, ReadRun::cpuMicros)),
                new PairedComparison(
                        "reads",
                        "1/s",
                        PairedComparison.Direction.MORE,
                        measured(local, ReadRun::perSecond),
                        measured(mirror, ReadRun::perSecond)));
        boolean met = comparisons.stream().allMatch(comparison -> comparison.medianRatio() <= TARGET_RATIO);
        return PairedComparison.table(comparisons, "local", "mirror")
                + "target: a mirror read costs at most %s times a local read: %s%n"
                        .formatted(TARGET_RATIO, met ? "met" : "MISSED");
    }

    private static List<Double> measured(List<ReadRun> runs, Function<ReadRun, Double> figure) {
        return runs.stream().skip(WARM_UP_PAIRS).map(figure).toList();
    }

    private ReadRun run(List<SimulatedLoadClient> callers, LoadPhases phases) {
        long cpuBefore = east.cpuMicros();
        LoadResult result = LoadDriver.run(callers, LoadDriver.CLOSED_LOOP, phases);
        if (result.failures() > 0) {
            throw new IllegalStateException("reads failed: " + result.errors());
        }
        return new ReadRun(result.itemsPerSecond(), (double) (east.cpuMicros() - cpuBefore) / result.acknowledged());
    }

    private List<SimulatedLoadClient> callers(
            MethodDescriptor<DiscoverRequest, DiscoverResponse> method, DiscoverRequest.Builder template) {
        InstanceNameGenerator names = new InstanceNameGenerator(HomeCluster.SERVICE_PREFIX);
        List<DiscoverRequest> requests = IntStream.range(
                        0, Math.min(MAX_READ_SERVICES, instances / InstanceNameGenerator.PER_SERVICE))
                .mapToObj(number -> template.setService(names.service(number)).build())
                .toList();
        return IntStream.range(0, CALLERS)
                .<SimulatedLoadClient>mapToObj(index -> call -> UnaryCalls.call(
                        east.channel(index),
                        method,
                        requests.get((int) (call.number() % requests.size())),
                        call,
                        response -> call.onLookup(response.getInstancesCount())))
                .toList();
    }
}
