package io.serviceregistry.bench.benchmark.compare;

import static java.util.Objects.requireNonNullElse;

import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.cluster.DirectoryDeleter;
import io.serviceregistry.bench.report.JsonResults;
import io.serviceregistry.bench.report.PairedComparison;
import io.serviceregistry.bench.report.RunEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code registry-bench compare}: benchmarks the registry against etcd and Consul. */
@Command(
        name = "compare",
        description = {
            "Compares three registry nodes with three etcd members and three Consul servers on this machine, in turn, and "
                    + "shows ratios. The nodes are started by their launcher, with the shipped configuration.",
            "",
            "Needs etcd (Debian: etcd-server), and Consul (conda-forge: consul) for the measures consul and locks. Takes about an "
                    + "hour; nothing else should run meanwhile.",
            "Without --quick, further rows compare with a bare gRPC echo server and a new leader."
        })
public final class CompareCommand extends BenchmarkCommand {
    private static final Path PACKAGED_LAUNCHER = Path.of("/opt/service-registry/bin/registry-node");

    @Option(names = "--measure", split = ",", description = "Benchmarks to run.")
    private List<ComparisonBenchmark> measures = List.of(ComparisonBenchmark.values());

    @Option(names = "--quick", description = "About 40 minutes: fewer and shorter rounds.")
    private boolean quick;

    @Option(names = "--rounds", description = "Pairs of runs per metric (5; quick: 3).")
    private @Nullable Integer rounds;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Warm-up before the first round of a metric (30; quick: 5).")
    private @Nullable Double warmUp;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of each measured run (4; quick: 2).")
    private @Nullable Double seconds;

    @Option(
            names = "--mixed-load",
            paramLabel = "SECONDS",
            description = "Duration of the mixed load. Registrations are measured halfway through and after it (60).")
    private @Nullable Double mixedLoad;

    @Option(
            names = "--steady-load",
            paramLabel = "SECONDS",
            description = "Duration of the load before the measures steady, secure, consul and locks.")
    private double steadyLoad = 180;

    @Option(
            names = "--sustained-writes",
            paramLabel = "SECONDS",
            description = "Duration of the registrations before the measure steady reports memory.")
    private double sustainedWrites = 60;

    @Option(
            names = "--history",
            paramLabel = "SECONDS",
            description =
                    "Period of a fleet's requests that the measure aged sends, at a faster pace, before it restarts all nodes.")
    private int history = 600;

    @Option(names = "--kills", description = "Leader kills per system (20; quick: 5).")
    private @Nullable Integer kills;

    @Option(names = "--instances", description = "Instances for the memory and follower restart benchmarks (100000).")
    private @Nullable Integer instances;

    @Option(names = "--restarts", description = "Restarts of a follower or an aged cluster per system (5; quick: 3).")
    private @Nullable Integer restarts;

    @Option(names = "--seed", description = "Random seed.")
    private long seed = 1;

    @Option(names = "--heap", description = "Maximum heap of each registry node (the launcher's default).")
    private @Nullable String heap;

    @Option(
            names = "--launcher",
            description = "Launcher script of a registry node (registry-node/bin/registry-node of the checkout, or"
                    + " else the installed package's).")
    private @Nullable Path launcher;

    @Option(names = "--consul", description = "Consul executable (consul on the PATH).")
    private Path consul = InstalledPrograms.locate("consul");

    @Option(names = "--etcd", description = "etcd executable (etcd on the PATH).")
    private Path etcd = EtcdCluster.DEFAULT_PROGRAM;

    @Option(
            names = "--directory",
            description =
                    "Data directory of all systems; use a real disk (registry-bench/target/runs of the checkout).")
    private @Nullable Path directory;

    @Option(names = "--json", paramLabel = "FILE", description = "Result file (compare.json in the directory).")
    private @Nullable Path json;

    @Option(names = "--keep", description = "Keep the data and logs after the run.")
    private boolean keep;

    @Override
    public Integer call() {
        require(history >= 0, "--history: " + history + " (expected: >= 0)");
        ComparisonSettings plan = plan();
        Path nodeLauncher = launcher();
        BenchmarkClusterFactory.Programs programs = new BenchmarkClusterFactory.Programs(
                checkout, command(nodeLauncher), etcd.toAbsolutePath(), consul.toAbsolutePath());
        boolean needsEtcd = measures.stream().anyMatch(measure -> measure != ComparisonBenchmark.CONSUL);
        require(
                !needsEtcd || Files.isExecutable(etcd),
                "There is no etcd at " + etcd + ": install Debian's package etcd-server, or name it with --etcd");
        List<ComparisonBenchmark> selected = new ArrayList<>(measures);
        List<String> warnings = new ArrayList<>();
        if (!Files.isExecutable(consul) && selected.removeIf(ComparisonBenchmark.CONSUL::equals)) {
            String message = "Consul is not installed at " + consul
                    + ": install conda-forge's package consul, and put it on the PATH or name it with --consul";
            require(!spec.commandLine().getParseResult().hasMatchedOption("--measure"), message);
            warnings.add("SKIPPED: " + message);
        }
        boolean withLocks = selected.contains(ComparisonBenchmark.LOCKS);
        if (withLocks && !Files.isExecutable(consul)) {
            warnings.add("SKIPPED: locks and keys beside Consul, which is not installed at " + consul);
        }
        if (!LaunchedRegistryCluster.prepareClassArchive(nodeLauncher)) {
            warnings.add("WARNING: " + nodeLauncher + " has no class archive, so the nodes start slowly");
        }

        boolean withConsul = selected.contains(ComparisonBenchmark.CONSUL) || (withLocks && Files.isExecutable(consul));
        Map<String, Object> results = describe(programs, plan, runDirectory(), withConsul);
        warnings.forEach(this::println);

        Map<String, Function<BenchmarkClusterFactory, List<PairedComparison>>> steps = new LinkedHashMap<>();
        if (selected.stream().anyMatch(ComparisonBenchmark::needsWarmGenerator) && plan.firstWarmUpSeconds() > 0) {
            steps.put("generator-warm-up", ThroughputBenchmarks::warmUpGenerator);
        }
        selected.forEach(measure -> steps.put(measure.name().toLowerCase(Locale.ROOT), measure::run));
        Path file = json == null ? runDirectory().resolve("compare.json") : json;
        List<PairedComparison> comparisons = new ArrayList<>();
        int exitCode = 0;
        for (var step : steps.entrySet()) {
            println(step.getKey());
            long startNanos = System.nanoTime();
            Path data = runDirectory().resolve(step.getKey());
            try (BenchmarkClusterFactory testbed = new BenchmarkClusterFactory(data, programs, plan, this::println)) {
                comparisons.addAll(step.getValue().apply(testbed));
            } catch (RuntimeException e) {
                // Each benchmark has its own clusters, so the results of the others are still valid.
                e.printStackTrace(spec.commandLine().getErr());
                warnings.add("FAILED: %s: %s; logs are in %s".formatted(step.getKey(), e.getMessage(), data));
                exitCode = 1;
                continue;
            }
            if (!keep) {
                DirectoryDeleter.delete(data);
            }
            println(String.format(
                    Locale.ROOT, "%s took %.0f s%n", step.getKey(), (System.nanoTime() - startNanos) / 1e9));
            var rows = comparisons.stream().map(row -> Map.of("figures", row, "ratio", row.medianRatio()));
            results.put("comparisons", rows.toList());
            JsonResults.write(file, results);
        }
        println("The peer is etcd unless a row names another. A ratio above 1 favours the registry.");
        println(PairedComparison.table(comparisons, "registry", "peer"));
        warnings.forEach(this::println);
        if (!comparisons.isEmpty()) {
            println("Written to " + file);
        }
        return exitCode;
    }

    private Path launcher() {
        boolean built = Files.isDirectory(checkout.resolve("registry-node/target/dist/lib"));
        Path program = launcher != null
                ? launcher
                : built ? checkout.resolve("registry-node/bin/registry-node") : PACKAGED_LAUNCHER;
        require(
                Files.isExecutable(program),
                "There is no launcher at " + program + ": build the checkout, or name one with --launcher");
        return program.toAbsolutePath();
    }

    @Override
    protected Path runsDirectory() {
        return directory == null ? super.runsDirectory() : directory;
    }

    private List<String> command(Path program) {
        return heap == null
                ? List.of(program.toString())
                : List.of("env", "JDK_JAVA_OPTIONS=" + userOptions() + " -Xmx" + heap, program.toString());
    }

    private static String userOptions() {
        return System.getenv().getOrDefault("JDK_JAVA_OPTIONS", "");
    }

    /** Prints the environment, versions and parameters of the run, and returns them for the JSON file. */
    private Map<String, Object> describe(
            BenchmarkClusterFactory.Programs programs, ComparisonSettings plan, Path data, boolean withConsul) {
        RunEnvironment environment = environment();
        String etcdVersion = RunEnvironment.firstLine(List.of(etcd.toString(), "--version"));
        String consulVersion = withConsul ? RunEnvironment.firstLine(List.of(consul.toString(), "version")) : "";
        String command = String.join(" ", programs.launcher());
        println(environment.text().strip());
        println((etcdVersion + "  " + consulVersion).strip());
        println("Nodes: " + command + (userOptions().isEmpty() ? "" : ", with JDK_JAVA_OPTIONS=" + userOptions()));
        println(plan.toString());
        if (environment.fileSystem().equals("tmpfs")) {
            println("WARNING: " + data + " is on tmpfs, where fsync costs nothing: use --directory to choose a disk");
        }
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("environment", environment);
        results.put("etcd", etcdVersion);
        results.put("consul", consulVersion);
        results.put("launcher", command);
        results.put("plan", plan);
        return results;
    }

    private ComparisonSettings plan() {
        return new ComparisonSettings(
                requireNonNullElse(rounds, quick ? 3 : 5),
                requireNonNullElse(warmUp, quick ? 5.0 : 30.0),
                quick ? 0.5 : 1,
                requireNonNullElse(seconds, quick ? 2.0 : 4.0),
                requireNonNullElse(kills, quick ? 5 : 20),
                requireNonNullElse(instances, 100_000),
                requireNonNullElse(restarts, quick ? 3 : 5),
                seed,
                !quick,
                requireNonNullElse(mixedLoad, 60.0),
                steadyLoad,
                sustainedWrites,
                history);
    }
}
