package io.serviceregistry.bench.benchmark.compat;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.benchmark.LoadDurationOptions;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.testkit.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code registry-bench doors}: measures the Eureka or Consul API under a fleet of simulated clients. */
@Command(
        name = "doors",
        description = {
            "Starts nodes and measures their CPU usage and latency under simulated Eureka or Consul" + " clients.",
            "eureka: instances renew and clients fetch every 30 s. After 'registry-node/src/interop/build eureka-server', one real Eureka "
                    + "server gets the same load at the same time. It runs with its defaults: no persistence,"
                    + " and responses cached for up to 30 s.",
            "consul: each client watches one service of 100 instances with blocking queries."
        })
public final class CompatBenchmarkCommand extends BenchmarkCommand {
    static final String SETTINGS = "eureka: {enabled: true}\nconsul: {enabled: true}\n";
    private static final String EUREKA_SERVER = "registry-node/src/interop/target/eureka-server/arguments";
    private static final String REGISTERED = "The instances are registered; the load starts.\n";

    private enum Api {
        EUREKA,
        CONSUL
    }

    @Parameters(arity = "0..1", paramLabel = "API", description = "eureka (the default) or consul.")
    private Api api = Api.EUREKA;

    @Option(names = "--nodes", description = "Number of nodes; their CPU usage is summed.")
    private int nodes = 3;

    @Option(names = "--instances", description = "Number of instances.")
    private int instances = 10_000;

    @Option(
            names = "--clients",
            description =
                    "Number of clients. Each has one connection, and for Eureka a second one for heartbeats" + ".")
    private int clients = 1_000;

    @Option(names = "--changes", description = "Registrations per second.")
    private double changes = 2;

    @Option(
            names = "--deltas",
            description = "Eureka clients fetch deltas instead of the full registry. A delta covers the last three"
                    + " minutes, so use --warm-up 240 to exclude the initial registrations.")
    private boolean deltas;

    @Mixin
    private LoadDurationOptions phases = new LoadDurationOptions(10, 30);

    @Override
    public Integer call() {
        SimulatedFleetSettings fleet = fleet();
        print(environment().text());
        EventLoopGroup loops = DaemonThreadFactories.eventLoops(2); // One for the registry and one for Eureka.
        RegistryCluster cluster = newCluster(nodes, node(), SETTINGS).withHttp();
        try {
            return runOn(cluster, () -> {
                BenchmarkedHttpServers servers = BenchmarkedHttpServers.of(cluster, loops.next());
                List<String> failures = api == Api.CONSUL
                        ? report(new ConsulFleetLoad(fleet, servers).measure())
                        : compare(new EurekaFleetLoad(fleet, servers), cluster.directory(), loops.next());
                if (!failures.isEmpty()) {
                    println("FAILED, logs are in %s:%n  %s"
                            .formatted(cluster.directory(), String.join("\n  ", failures)));
                }
                return failures.isEmpty();
            });
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }

    private SimulatedFleetSettings fleet() {
        require(nodes == 1 || nodes == 3 || nodes == 5, "--nodes: " + nodes + " (expected: 1, 3 or 5)");
        try {
            return new SimulatedFleetSettings(instances, clients, changes, phases.get());
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private List<String> compare(EurekaFleetLoad ours, Path data, EventLoop loop) {
        if (!Files.exists(checkout.resolve(EUREKA_SERVER))) {
            print("No Eureka server to compare with: 'registry-node/src/interop/build eureka-server' fetches one.\n");
            ours.populate();
            print(REGISTERED);
            return report(ours.measure(deltas));
        }
        int port = FreePorts.find(1).get(0);
        try (ServerProcess server = startEureka(port, data)) {
            EurekaFleetLoad theirs =
                    new EurekaFleetLoad(ours.fleet(), new BenchmarkedHttpServers(List.of(server), List.of(port), loop));
            CompletableFuture<Boolean> populated = DaemonThreadFactories.supply("eureka", () -> {
                theirs.populate();
                return true;
            });
            ours.populate();
            populated.join();
            print(REGISTERED);
            CompletableFuture<SimulatedFleetResults> eureka =
                    DaemonThreadFactories.supply("eureka", () -> theirs.measure(deltas));
            SimulatedFleetResults registry = ours.measure(deltas);
            print(registry.comparisonTable("Eureka", eureka.join()));
            List<String> failures = new ArrayList<>(registry.failures());
            eureka.join().failures().forEach(failure -> failures.add("the Eureka server: " + failure));
            return failures;
        }
    }

    /** Starts a real Eureka server with the default JVM options. The log level is raised because Eureka logs each registration. */
    private ServerProcess startEureka(int port, Path data) {
        List<String> command = new ArrayList<>();
        command.add(node().javaHome().resolve("bin/java").toString());

        command.addAll(List.of("@" + checkout.resolve(EUREKA_SERVER), "interop.EurekaServer"));
        command.addAll(List.of("--server.port=" + port, "--logging.level.root=warn"));
        return ServerProcess.start("the Eureka server", command, data, data.resolve("eureka.log"));
    }

    private List<String> report(SimulatedFleetResults figures) {
        print(figures.table());
        return figures.failures();
    }
}
