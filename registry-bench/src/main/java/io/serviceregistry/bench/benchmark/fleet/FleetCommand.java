package io.serviceregistry.bench.benchmark.fleet;

import com.sun.management.UnixOperatingSystemMXBean;
import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.benchmark.compare.BenchmarkedGrpcCluster;
import io.serviceregistry.bench.benchmark.compare.LaunchedRegistryCluster;
import io.serviceregistry.bench.cluster.DirectoryDeleter;
import io.serviceregistry.bench.report.JsonResults;
import io.serviceregistry.bench.report.RunEnvironment;
import io.serviceregistry.testkit.Polling;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code fleet} command. Its method is described in docs/internals/benchmarks.md. */
@Command(
        name = "fleet",
        description = {
            "Measures how thousands of clients with their own connections start, and recover from server restarts.",
            "Exits with 1 if the registry expires a live lease, reports a false LEFT event, or does not recover.",
            "With --replicas, it also exits with 1 if a client loses its connection."
        })
public final class FleetCommand extends BenchmarkCommand {
    /** Open files that the generator needs besides the connections of its clients. */
    private static final int RESERVED_FILES = 256;

    @Option(names = "--clients", description = "Clients in each fleet.")
    private int clients = 2_000;

    @Option(
            names = "--fleets",
            split = ",",
            paramLabel = "FLEET",
            description = "Fleets to run in turn, each on a new cluster: ${COMPLETION-CANDIDATES}.")
    private List<FleetKind> fleets = List.of(FleetKind.GRPC, FleetKind.ETCD);

    @Option(
            names = "--phases",
            split = ",",
            paramLabel = "PHASE",
            description = "Phases in their order. start always runs first, and the others may repeat.")
    private List<FleetPhase> phases = List.of(FleetPhase.values());

    @Mixin
    private FleetServerOptions servers = new FleetServerOptions();

    @Mixin
    private FleetTimingOptions timing = new FleetTimingOptions();

    @Option(
            names = "--etcd-one-connection",
            description = "Connect each etcd client to one member instead of all three.")
    private boolean oneEtcdConnection;

    @Option(
            names = "--warm-up-clients",
            description = "Clients that warm up the generator on a separate cluster; 0 for none.")
    private int warmUpClients = 200;

    @Option(names = "--threads", description = "Event loops of the generator.")
    private int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    @Option(names = "--json", paramLabel = "FILE", description = "Result file (fleet.json in the run directory).")
    private @Nullable Path json;

    @Option(names = "--keep", description = "Keep the data and logs of a successful run too.")
    private boolean keep;

    private final List<FleetPhaseResult> results = new ArrayList<>();

    @Override
    public Integer call() {
        if (servers.replicas > 0 && !spec.commandLine().getParseResult().hasMatchedOption("--fleets")) {
            fleets = List.of(FleetKind.GRPC);
        }
        validate();
        RunEnvironment environment = environment();
        List<String> arguments = spec.commandLine().getParseResult().originalArgs();
        Path launcher = servers.launcher(checkout);
        Path file = json == null ? runDirectory().resolve("fleet.json") : json;
        println(environment.text().strip());
        println("%d clients, at most %d open files. Nodes: %s".formatted(clients, maxOpenFiles(), launcher));
        if (fleets.stream().anyMatch(kind -> kind != FleetKind.ETCD)
                && !LaunchedRegistryCluster.prepareClassArchive(launcher)) {
            println("WARNING: the launcher has no class archive, so the nodes start slowly");
        }
        boolean passed = true;
        for (FleetKind kind : new LinkedHashSet<>(fleets)) {
            warmUp(kind);
            passed &= measure(kind) || kind == FleetKind.ETCD;
            JsonResults.write(file, Map.of("environment", environment, "arguments", arguments, "phases", results));
        }
        println("");
        println(FleetPhaseResult.tables(results));
        results.forEach(result -> result.failures().forEach(this::println));
        println((passed ? "PASSED" : "FAILED") + ". Written to " + file);
        return passed ? 0 : 1;
    }

    private void validate() {
        int max = ClientFleet.MAX_CLIENTS;
        require(clients >= 1 && clients <= max, "--clients: " + clients + " (expected: 1 to " + max + ')');
        require(warmUpClients >= 0, "--warm-up-clients: " + warmUpClients + " (expected: >= 0)");
        require(threads >= 1, "--threads: " + threads + " (expected: >= 1)");
        require(timing.isValid(), "A duration is negative (expected: >= 0 seconds)");
        require(phases.lastIndexOf(FleetPhase.START) <= 0, "--phases: start can only be the first phase");
        require(servers.replicas >= 0, "--replicas: " + servers.replicas + " (expected: >= 0)");
        require(
                servers.replicas == 0 || fleets.equals(List.of(FleetKind.GRPC)),
                "--replicas supports only --fleets grpc");
        require(servers.replicas == 0 || !(servers.tls || servers.auth), "--replicas does not support TLS");
        boolean withEtcd = fleets.contains(FleetKind.ETCD);
        require(
                !withEtcd || Files.isExecutable(servers.etcd),
                "There is no etcd at " + servers.etcd + ": name it with --etcd, or use --fleets grpc");
        Path launcher = servers.launcher(checkout);
        require(Files.isExecutable(launcher), "There is no launcher at " + launcher + ": name a built checkout");
        boolean threeConnections = withEtcd && !oneEtcdConnection;
        int files = clients * (threeConnections ? 3 : 1) + RESERVED_FILES;
        require(
                files <= maxOpenFiles(),
                "The fleet needs " + files + " open files: raise ulimit -n"
                        + (threeConnections ? ", or use --etcd-one-connection" : ""));
    }

    /** Has the JVM compile the clients' code, including their retries. The servers of the measurement must stay cold. */
    private void warmUp(FleetKind kind) {
        if (warmUpClients == 0) {
            return;
        }
        println(kind + " warm-up of the generator");
        Path directory = runDirectory().resolve(kind + "-warm-up");
        withFleet(kind, Math.min(clients, warmUpClients), 0, directory, (factory, fleet) -> {
            fleet.start(Duration.ofSeconds(2));
            Polling.until(FleetClient.TTL, Duration.ofMillis(200), fleet::isRecovered);
            factory.cluster().close();
            Polling.sleep(Duration.ofSeconds(1));
        });
        DirectoryDeleter.delete(directory);
    }

    /** Runs the phases until one has an error. Returns true if all passed. */
    private boolean measure(FleetKind kind) {
        List<FleetPhase> plan = new ArrayList<>(phases);
        if (!plan.contains(FleetPhase.START)) {
            plan.add(0, FleetPhase.START);
        }
        int first = results.size();
        Path directory = runDirectory().resolve(kind.toString());
        withFleet(kind, clients, servers.replicas, directory, (factory, fleet) -> {
            FleetRun run = new FleetRun(factory, fleet, timing, this::println);
            for (int i = 0; i < plan.size(); i++) {
                FleetPhaseResult result = run.run(plan.get(i), i == plan.size() - 1);
                results.add(result);
                print(FleetPhaseResult.tables(List.of(result)).indent(2));
                if (!result.errors().isEmpty()) {
                    break;
                }
            }
        });
        boolean passed = results.stream()
                .skip(first)
                .allMatch(result -> result.failures().isEmpty());
        if (passed && !keep) {
            DirectoryDeleter.delete(directory);
        } else {
            println("The data and logs are in " + directory);
        }
        return passed;
    }

    private void withFleet(
            FleetKind kind, int size, int replicas, Path directory, BiConsumer<FleetClientFactory, ClientFleet> work) {
        try (BenchmarkedGrpcCluster cluster = servers.newCluster(kind, directory, checkout)) {
            servers.start(cluster, replicas);
            var factory =
                    new FleetClientFactory(kind, cluster, new FleetLayout(size), new FleetLosses(), oneEtcdConnection);
            try (ClientFleet fleet = new ClientFleet(size, threads, factory::create)) {
                work.accept(factory, fleet);
            }
        }
    }

    private static long maxOpenFiles() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }
}
