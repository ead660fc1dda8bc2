package io.serviceregistry.bench.benchmark.federation;

import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.cluster.DirectoryDeleter;
import io.serviceregistry.bench.cluster.TwoDatacenters;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code registry-bench federation}: measures mirrors, and growth by namespace, with two clusters. */
@Command(
        name = "federation",
        description = {
            "Starts two clusters with 100 ms of round trip between them, each the home of one namespace. Measures their"
                    + " registrations and heap, the first synchronization of a mirror, the delay of remote changes,"
                    + " the cost of a mirror read, and a mirror under 1,100 remote changes per second.",
            "Needs root, ip and iptables."
        })
public final class FederationBenchmarkCommand extends BenchmarkCommand {
    @Option(names = "--nodes", description = "Size of each cluster, 1, 3 or 5.")
    private int nodes = 3;

    @Option(names = "--instances", description = "Instances in each cluster, a multiple of 10.")
    private int instances = 20_000;

    @Option(names = "--changes", description = "Remote changes whose delay is measured, at 50 per second.")
    private int changes = 1_000;

    @Option(names = "--pairs", description = "Pairs of read runs.")
    private int pairs = 5;

    @Option(names = "--seconds", description = "Duration of each read run.")
    private double seconds = 2;

    @Override
    public Integer call() {
        require(Set.of(1, 3, 5).contains(nodes), "--nodes must be 1, 3 or 5");
        require(instances >= 10 && instances % 10 == 0, "--instances must be a positive multiple of 10");
        require(
                changes >= 1 && pairs >= 1 && seconds >= 0.01,
                "--changes and --pairs must be 1 or more, and --seconds 0.01 or more");
        Optional<String> unavailable = TwoDatacenters.unavailableReason();
        if (unavailable.isPresent()) {
            spec.commandLine()
                    .getErr()
                    .println("registry-bench federation needs root, ip and iptables: " + unavailable.get());
            return 1;
        }
        print(environment().text());
        TwoDatacenters datacenters = TwoDatacenters.create(nodes, runDirectory(), node(), "");
        // Network namespaces outlive the process, so they must also be removed after a signal.
        Thread shutdownHook = new Thread(datacenters::close, "interrupt");
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        try (datacenters) {
            datacenters.east().startAndAwaitReady();
            datacenters.west().startAndAwaitReady();
            measure(datacenters);
        }
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        DirectoryDeleter.delete(runDirectory());
        return 0;
    }

    private void measure(TwoDatacenters datacenters) {
        try (HomeCluster east = new HomeCluster(datacenters.east());
                HomeCluster west = new HomeCluster(datacenters.west())) {
            Duration roundTrip = datacenters.measureRoundTrip();
            println(String.format(Locale.ROOT, "round trip of the link: %.1f ms%n", roundTrip.toNanos() / 1e6));
            println(new NamespaceGrowthBenchmark(east, west).run(instances));
            MirrorBenchmark mirror = new MirrorBenchmark(datacenters, east, west, instances);
            println(mirror.measureFirstSynchronization());
            println(mirror.measureReads(pairs, seconds));
            println(new RemoteChangeBenchmark(east, west).run(changes, roundTrip));
            println(new RemoteLoadBenchmark(east, west).run());
        }
    }
}
