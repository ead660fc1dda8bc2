package io.serviceregistry.bench.benchmark.features;

import io.netty.channel.EventLoopGroup;
import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.benchmark.compare.InstalledPrograms;
import io.serviceregistry.bench.benchmark.compare.LaunchedRegistryCluster;
import io.serviceregistry.bench.benchmark.features.FeatureReport.Series;
import io.serviceregistry.bench.cluster.DirectoryDeleter;
import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.report.PairedComparison;
import io.serviceregistry.testkit.SystemCommand;
import io.serviceregistry.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code registry-bench features}: times each feature through each interface. */
@Command(
        name = "features",
        description = {
            "Times each feature through each interface, in a small and a large registry of three nodes, beside Consul if it is installed.",
            "Takes less than five minutes. Fails if a response is wrong."
        })
public final class FeaturesCommand extends BenchmarkCommand {
    /** A fleet of a multiple of this size has whole hosts, services, zones and folders of keys. */
    private static final int SIZE_STEP = 300;

    /** One side of a row: a call to one cluster, and its measurements. */
    private record Trial(Caller caller, Consumer<Caller> call, List<Double> millis, List<Double> cpuMillis) {
        Trial(Caller caller, Consumer<Caller> call) {
            this(caller, call, new ArrayList<>(), new ArrayList<>());
        }

        Series series() {
            return new Series(millis, cpuMillis, caller.resultSize());
        }
    }

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "TEXT",
            description = "Runs only the rows whose names contain one of these texts, such as 'DNS:' or 'key'.")
    private List<String> only = List.of();

    @Option(names = "--small", description = "Instances of the small registry; a multiple of " + SIZE_STEP + '.')
    private int small = SIZE_STEP;

    @Option(names = "--large", description = "Instances of the large registry; a multiple of " + SIZE_STEP + '.')
    private int large = 30_000;

    @Option(names = "--rounds", description = "Measurements of each row and cluster. The table has their median.")
    private int rounds = 3;

    @Option(names = "--millis", description = "How long one measurement repeats its call.")
    private int millis = 50;

    @Option(names = "--consul", description = "Consul executable (consul on the PATH).")
    private Path consul = InstalledPrograms.locate("consul");

    @Override
    public Integer call() {
        require(
                small > 0 && large >= small && small % SIZE_STEP == 0 && large % SIZE_STEP == 0,
                "--small and --large must be multiples of " + SIZE_STEP + ", and --large at least --small");
        require(rounds >= 1 && millis >= 0, "--rounds must be 1 or more, and --millis 0 or more");
        List<Feature> features = Stream.concat(
                        Stream.of(
                                        GrpcFeatures.ALL,
                                        RestFeatures.ALL,
                                        ConsulFeatures.ALL,
                                        EurekaFeatures.ALL,
                                        CliFeatures.ALL)
                                .flatMap(List::stream)
                                .filter(feature -> isSelected(feature.name())),
                        LibraryFeatures.all(
                                checkout, runDirectory(), this::isSelected, text -> println("SKIPPED: " + text)))
                .toList();
        require(!features.isEmpty(), "--only matches no row");
        print(environment().text());
        boolean withConsul = Files.isExecutable(consul);
        if (!withConsul) {
            println("SKIPPED: Consul, which is not installed at " + consul);
        }
        LaunchedRegistryCluster.prepareClassArchive(checkout.resolve("registry-node/bin/registry-node"));
        SystemCommand.run(
                List.of(checkout.resolve("registry-node/bin/class-archive").toString(), "registryctl"));
        List<FilledCluster> clusters = new ArrayList<>();
        EventLoopGroup loops = DaemonThreadFactories.eventLoops(1);
        try {
            for (int size : List.of(small, large)) {
                clusters.add(FilledCluster.registry(newDirectory("registry"), checkout, size, loops));
            }
            for (int size : withConsul ? List.of(small, large) : List.<Integer>of()) {
                clusters.add(FilledCluster.consul(newDirectory("consul"), consul.toAbsolutePath(), size, loops));
            }
            clusters.forEach(cluster -> cluster.servers().awaitIdle());
            if (!measureAll(features, clusters.stream().map(Caller::new).toList())) {
                return 1;
            }
        } finally {
            clusters.forEach(FilledCluster::close);
            var unused = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
        DirectoryDeleter.delete(runDirectory());
        return 0;
    }

    private boolean isSelected(String name) {
        return only.isEmpty() || only.stream().anyMatch(name::contains);
    }

    private Path newDirectory(String name) {
        return Unchecked.get(() -> Files.createTempDirectory(runDirectory(), name));
    }

    /** Prints the table, and returns false if a row has failed. The callers are those of the two registries, and then those of Consul. */
    private boolean measureAll(List<Feature> features, List<Caller> callers) {
        FeatureReport report = new FeatureReport(features);
        println(String.format(Locale.ROOT, "small: %,d instances; large: %,d instances", small, large));
        println(report.header());
        boolean passed = true;
        for (Feature feature : features) {
            List<Trial> trials = new ArrayList<>();
            for (Caller caller : callers) {
                Stream.ofNullable(trials.size() < 2 ? feature.registry() : feature.consul())
                        .forEach(call -> trials.add(new Trial(caller, call)));
            }
            try {
                measure(trials);
                List<Series> series = Stream.concat(
                                trials.stream().map(Trial::series), Stream.of(Series.NONE, Series.NONE))
                        .toList();
                println(report.add(new FeatureReport.Row(
                        feature.name(), series.get(0), series.get(1), series.get(2), series.get(3))));
            } catch (RuntimeException e) {
                println("FAILED: " + feature.name() + ": " + e.getMessage());
                passed = false;
            }
        }
        print(report.worstRows());
        return passed;
    }

    /** Runs the trials in turn. The first round is a warm-up. */
    private void measure(List<Trial> trials) {
        for (int round = 0; round <= rounds; round++) {
            for (Trial trial : trials) {
                Caller caller = trial.caller();
                long beforeNanos = cpuNanos(caller);
                long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
                List<Double> calls = new ArrayList<>();
                do {
                    calls.add(caller.millis(() -> trial.call().accept(caller)));
                } while (System.nanoTime() - endNanos < 0);
                if (round > 0) {
                    trial.millis().add(PairedComparison.median(calls));
                    trial.cpuMillis().add((cpuNanos(caller) - beforeNanos) / 1e6 / calls.size());
                }
            }
        }
    }

    /** Returns the CPU time of a cluster's servers, and of the commands that have ended. */
    private static long cpuNanos(Caller caller) {
        return ProcessCpu.childrenMicros() * 1_000
                + caller.cluster().servers().processes().stream()
                        .mapToLong(process -> ProcessCpu.nanosWithoutCompilers(process.pid()))
                        .sum();
    }
}
