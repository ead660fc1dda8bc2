package io.serviceregistry.bench.benchmark.federation;

import io.serviceregistry.bench.cluster.TwoDatacenters;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.report.PairedComparison;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Measures two clusters that are each the home of one namespace: their registrations, their heap, and the cost of a redirect. */
final class NamespaceGrowthBenchmark {
    private static final int CALLERS = 128; // for each cluster
    private static final int WARM_UP_CLIENTS = 5;
    private static final int CLIENTS = 20;
    private static final double BYTES_PER_MIB = 1 << 20;

    private final HomeCluster east;
    private final HomeCluster west;
    private final ResultTable table = ResultTable.ofMeasurements();

    NamespaceGrowthBenchmark(HomeCluster east, HomeCluster west) {
        this.east = east;
        this.west = west;
    }

    /** Sets the homes, and registers the same instances in both clusters at the same time. */
    ResultTable run(int instances) {
        TwoDatacenters.setRemote(east.cluster(), west.link());
        TwoDatacenters.setRemote(west.cluster(), east.link());
        List<HomeCluster> clusters = List.of(east, west);
        List<Double> emptyHeaps = clusters.stream().map(HomeCluster::heapBytes).toList();
        List<CompletableFuture<Double>> loads = clusters.stream()
                .map(cluster -> DaemonThreadFactories.supply("register", () -> register(cluster, instances)))
                .toList();
        List<Double> rates = loads.stream().map(CompletableFuture::join).toList();
        for (int i = 0; i < clusters.size(); i++) {
            HomeCluster cluster = clusters.get(i);
            double heap = cluster.heapBytes();
            table.row(cluster.name() + ": instances stored", "", cluster.instances());
            table.row(cluster.name() + ": registrations", "1/s", rates.get(i));
            table.row(cluster.name() + ": heap of a node", "MiB", heap / BYTES_PER_MIB);
            table.row(cluster.name() + ": heap per instance", "bytes", (heap - emptyHeaps.get(i)) / instances);
        }
        measureRedirect();
        return table;
    }

    /** Returns the registrations per second. */
    private static double register(HomeCluster cluster, int instances) {
        InstanceNameGenerator names = new InstanceNameGenerator(HomeCluster.SERVICE_PREFIX);
        long startNanos = System.nanoTime();
        LoadDriver.preload(SimulatedLoadClient.copies(CALLERS, call -> cluster.register(names.next())), instances);
        return instances / ((System.nanoTime() - startNanos) / 1e9);
    }

    /** Compares the first lookup in west's namespace, by a client that knows only east, with its second one. */
    private void measureRedirect() {
        List<Double> first = new ArrayList<>();
        List<Double> second = new ArrayList<>();
        for (int i = 0; i < WARM_UP_CLIENTS + CLIENTS; i++) {
            try (RegistryClient client = east.cluster().client().build()) {
                lookUpMillis(client, east); // connects to east
                first.add(lookUpMillis(client, west));
                second.add(lookUpMillis(client, west));
            }
        }
        table.row(
                "first lookup, which follows WRONG_CLUSTER",
                "ms",
                PairedComparison.median(first.subList(WARM_UP_CLIENTS, first.size())));
        table.row("second lookup", "ms", PairedComparison.median(second.subList(WARM_UP_CLIENTS, second.size())));
    }

    private static double lookUpMillis(RegistryClient client, HomeCluster home) {
        ServiceQuery query = ServiceQuery.of(new InstanceNameGenerator(HomeCluster.SERVICE_PREFIX).service(0))
                .inNamespace(home.name());
        long startNanos = System.nanoTime();
        int found = client.discover(query).instances().size();
        double millis = (System.nanoTime() - startNanos) / 1e6;
        if (found != InstanceNameGenerator.PER_SERVICE) {
            throw new IllegalStateException(
                    "a lookup in the namespace " + home.name() + " returned " + found + " instances");
        }
        return millis;
    }
}
