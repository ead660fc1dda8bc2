package io.serviceregistry.bench.benchmark.compat;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.cluster.RunDirectory;
import io.serviceregistry.bench.load.LoadPhases;
import io.serviceregistry.bench.report.RunEnvironment;
import io.serviceregistry.testkit.NodeJvmCommand;
import io.serviceregistry.testkit.PortAllocator;
import io.serviceregistry.testkit.ServerProcess;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code registry-bench doors}: measures the Eureka or Consul API under a fleet of simulated clients. */
@Command(
        name = "doors",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts nodes and measures their CPU usage and latency under simulated Eureka or Consul" + " clients.",
            "eureka: instances renew and clients fetch every 30 s. After '.ci/fleets/build eureka-server', one real Eureka "
                    + "server gets the same load at the same time. It runs with its defaults: no persistence,"
                    + " and responses cached for up to 30 s.",
            "consul: each client watches one service of 100 instances with blocking queries.",
            "On up to four cores all servers run with the C1 compiler only, as the packages do."
        })
public final class CompatBenchmarkCommand implements Callable<Integer> {
    static final String SETTINGS = "eureka: {enabled: true}\nconsul: {enabled: true}\n";
    private static final String EUREKA_SERVER = ".ci/fleets/target/eureka-server/arguments";
    private static final String REGISTERED = "The instances are registered; the load starts.\n";

    private enum Api {
        EUREKA,
        CONSUL
    }

    @Parameters(arity = "0..1", paramLabel = "API", description = "eureka (the default) or consul.")
    private Api api = Api.EUREKA;

    @Option(
            names = "--nodes",
            defaultValue = "3",
            description = "Number of nodes; their CPU usage is summed (${DEFAULT-VALUE}).")
    private int nodes;

    @Option(names = "--instances", defaultValue = "10000", description = "Number of instances (${DEFAULT-VALUE}).")
    private int instances;

    @Option(
            names = "--clients",
            defaultValue = "1000",
            description = "Number of clients. Each has one connection, and for Eureka a second one for heartbeats"
                    + " (${DEFAULT-VALUE}).")
    private int clients;

    @Option(names = "--changes", defaultValue = "2", description = "Registrations per second (${DEFAULT-VALUE}).")
    private double changes;

    @Option(
            names = "--deltas",
            description = "Eureka clients fetch deltas instead of the full registry. A delta covers the last three"
                    + " minutes, so use --warm-up 240 to exclude the initial registrations.")
    private boolean deltas;

    @Option(names = "--warm-up", defaultValue = "10", description = "Seconds of warm-up (${DEFAULT-VALUE}).")
    private double warmUp;

    @Option(names = "--seconds", defaultValue = "30", description = "Seconds of measurement (${DEFAULT-VALUE}).")
    private double seconds;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private final Path checkout = RunDirectory.checkout();
    private final NodeJvmCommand java = NodeJvmCommand.ofCheckout(checkout).withLocalClusterFlags();

    @Override
    public Integer call() throws InterruptedException, ExecutionException {
        FleetParameters fleet = fleet();
        RunDirectory run = RunDirectory.create(RunDirectory.inTarget(checkout));
        print(RunEnvironment.ofMachine(checkout, run.path()).text());
        Path data = run.path().resolve("registry");
        // One for the registry and one for Eureka.
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
        ExecutorService threads = Executors.newCachedThreadPool();
        List<String> failures;
        try (RegistryCluster cluster = new RegistryCluster(nodes, data, java, SETTINGS).withHttp()) {
            cluster.start();
            HttpEndpoints servers = HttpEndpoints.of(cluster, loops.next());
            failures = api == Api.CONSUL
                    ? report(new ConsulFleetLoad(fleet, servers).measure(threads))
                    : compare(new EurekaFleetLoad(fleet, servers, threads), data, loops.next());
        } finally {
            threads.shutdownNow();
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).get();
        }
        if (!failures.isEmpty()) {
            print("FAILED, logs are in %s:%n  %s%n".formatted(data, String.join("\n  ", failures)));
            return 1;
        }
        run.delete(data);
        return 0;
    }

    private FleetParameters fleet() {
        if (nodes != 1 && nodes != 3 && nodes != 5) {
            throw new ParameterException(spec.commandLine(), "--nodes: " + nodes + " (expected: 1, 3 or 5)");
        }
        try {
            return new FleetParameters(instances, clients, changes, LoadPhases.ofSeconds(warmUp, seconds));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private List<String> compare(EurekaFleetLoad ours, Path data, EventLoop loop)
            throws InterruptedException, ExecutionException {
        if (!Files.exists(checkout.resolve(EUREKA_SERVER))) {
            print("No Eureka server to compare with: '.ci/fleets/build eureka-server' fetches one.\n");
            ours.populate();
            print(REGISTERED);
            return report(ours.measure(deltas));
        }
        int port = PortAllocator.find(1).get(0);
        try (ServerProcess server = startEureka(port, data)) {
            EurekaFleetLoad theirs = new EurekaFleetLoad(
                    ours.fleet(), new HttpEndpoints(List.of(server), List.of(port), loop), ours.threads());
            Future<?> populated = ours.threads().submit(theirs::populate);
            ours.populate();
            populated.get();
            print(REGISTERED);
            Future<FleetResults> eureka = ours.threads().submit(() -> theirs.measure(deltas));
            FleetResults registry = ours.measure(deltas);
            print(registry.comparisonTable("Eureka", eureka.get()));
            List<String> failures = new ArrayList<>(registry.failures());
            eureka.get().failures().forEach(failure -> failures.add("the Eureka server: " + failure));
            return failures;
        }
    }

    /** Starts a real Eureka server with the JVM and heap of a node. The log level is raised because Eureka logs each registration. */
    private ServerProcess startEureka(int port, Path data) {
        List<String> command = new ArrayList<>();
        command.add(java.javaHome().resolve("bin/java").toString());
        command.addAll(java.flags());
        command.addAll(List.of("@" + checkout.resolve(EUREKA_SERVER), "fleets.EurekaServer"));
        command.addAll(List.of("--server.port=" + port, "--logging.level.root=warn"));
        return ServerProcess.start("the Eureka server", command, data, data.resolve("eureka.log"));
    }

    private List<String> report(FleetResults figures) {
        print(figures.table());
        return figures.failures();
    }

    private void print(Object text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }
}
