package io.serviceregistry.bench.benchmark.health;

import io.grpc.CallOptions;
import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.load.UnaryCalls;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceSummary;
import io.serviceregistry.client.ServicesQuery;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.Probe;
import io.serviceregistry.proto.v1.ProbeKind;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code registry-bench checks}: measures the CPU usage, memory and distribution over time of many HTTP health checks. */
@Command(
        name = "checks",
        description = {
            "Starts three nodes that run HTTP health checks every 10 s, measures their cost, and" + " kills one node.",
            "The nodes or the agent share the machine with the server that they probe."
        })
public final class HealthCheckBenchmarkCommand extends BenchmarkCommand {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration CALL_DEADLINE = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250); // Polling adds load to the nodes.
    private static final int MAX_IN_FLIGHT = 200;
    private static final int MAX_CRASHES = 200; // Each instance has a port and a thread.
    private static final double MIB = 1 << 20;

    @Option(names = "--agent", description = "Run the checks on one agent with a single node, one service per check.")
    private boolean agent;

    @Option(names = "--checks", description = "Number of checks; 0 means 10000, or 1000 with --agent.")
    private int checks;

    @Option(names = "--seconds", description = "Duration of the measurement.")
    private int seconds = 10;

    @Option(
            names = "--quick",
            description = "Run the nodes without the C2 compiler, whose CPU usage dominates a short run on few cores.")
    private boolean quick;

    @Option(
            names = "--freeze",
            description = "Make all services unresponsive at once, and measure only the time until all are DOWN.")
    private boolean freeze;

    @Option(
            names = "--crashes",
            description = "Instead, measure how soon a crash is noticed with the default TTL, a short TTL and a TCP"
                    + " check, for this many crashes each.")
    private int crashes;

    private final ResultTable table = ResultTable.ofMeasurements();

    @Override
    public Integer call() {
        require(checks >= 0 && seconds >= 1, "--checks and --seconds must be at least 1");
        require(!agent || !freeze, "--freeze cannot be combined with --agent");
        require(crashes >= 0 && crashes <= MAX_CRASHES, "--crashes must be 0 to " + MAX_CRASHES);
        require(
                crashes == 0 || !(agent || freeze || checks > 0),
                "--crashes cannot be combined with --agent, --freeze or --checks");
        if (checks == 0) {
            checks = agent ? 1_000 : 10_000;
        }
        print(environment().text());
        RegistryCluster cluster = newCluster(agent ? 1 : 3, node(), "checks:\n  allow: loopback\n");
        return runOn(cluster, () -> {
            if (crashes > 0) {
                print(new CrashDetectionBenchmark().run(cluster, crashes));
                return true;
            }
            println(checks + " checks on " + (agent ? "one agent" : "three nodes"));
            try (ProbeTargetServer services = new ProbeTargetServer()) {
                if (agent) {
                    try (ServerProcess process = startAgent(cluster, services)) {
                        measure(cluster, services, List.of(process));
                    }
                } else if (freeze) {
                    register(cluster, services);
                    freezeAll(cluster, services);
                } else {
                    register(cluster, services);
                    measure(cluster, services, cluster.processes());
                    killOne(cluster, services);
                }
            }
            print(table);
            return true;
        });
    }

    private void register(RegistryCluster cluster, ProbeTargetServer services) {
        try (GrpcChannels channels = new GrpcChannels(List.of(cluster.address("n1")), 1)) {
            List<SimulatedLoadClient> callers = SimulatedLoadClient.copies(MAX_IN_FLIGHT, call -> {
                CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(CALL_DEADLINE);
                var register = channels.forIndex(0).newCall(RegistrationServiceGrpc.getRegisterMethod(), options);
                return UnaryCalls.start(register, registration(call.number(), services));
            });
            LoadDriver.preload(callers, checks);
        }
    }

    private static RegisterRequest registration(long number, ProbeTargetServer services) {
        InstanceSpec.Builder instance = InstanceSpec.newBuilder();
        instance.getKeyBuilder().setService("s" + number / 100).setInstanceId("i" + number);
        instance.getLeaseBuilder().setNoTtl(true);
        instance.addEndpointsBuilder().setUri(services.endpoint());
        instance.addChecksBuilder()
                .setName("http")
                .setProbe(Probe.newBuilder()
                        .setKind(ProbeKind.PROBE_KIND_HTTP)
                        .setPath("/" + number)
                        .setIntervalMillis(INTERVAL.toMillis()));
        return RegisterRequest.newBuilder().setInstance(instance).build();
    }

    private ServerProcess startAgent(RegistryCluster cluster, ProbeTargetServer services) throws IOException {
        Path directory = runDirectory();
        String yaml = IntStream.range(0, checks)
                .mapToObj(i -> "  - {service: s%s, endpoint: '%s', checks: [{http: /%s, interval: %ss}]}\n"
                        .formatted(i, services.endpoint(), i, INTERVAL.toSeconds()))
                .collect(Collectors.joining("", "services:\n", ""));
        String file =
                Files.writeString(directory.resolve("services.yaml"), yaml).toString();
        String program = checkout.resolve("registry-cli/bin/registryctl").toString();
        List<String> command = List.of(program, "--address", cluster.address("n1"), "agent", "--config", file);
        return ServerProcess.start("the agent", command, directory, directory.resolve("agent.log"));
    }

    private void measure(RegistryCluster cluster, ProbeTargetServer services, List<ServerProcess> checkers) {
        awaitHealthy(cluster, checks);
        Polling.sleep(INTERVAL); // Lets each check settle into its slot in the interval.
        long revision = revision(cluster);
        long[] cpu = ProcessCpu.micros(checkers);
        LongSummaryStatistics perSecond = new LongSummaryStatistics();
        for (int second = 0; second < seconds; second++) {
            long before = services.probes();
            Polling.sleep(Duration.ofSeconds(1));
            perSecond.accept(services.probes() - before);
        }
        long[] cpuAfter = ProcessCpu.micros(checkers);
        var usedMicros = IntStream.range(0, cpu.length).mapToDouble(i -> cpuAfter[i] - cpu[i]);
        row("CPU of each checker", "% of a core", usedMicros.map(micros -> micros / 1e4 / seconds));
        row("resident memory", "MiB", checkers.stream().mapToDouble(each -> each.residentBytes() / MIB));
        var probes = DoubleStream.of((double) perSecond.getMin(), perSecond.getAverage(), (double) perSecond.getMax());
        row("probes in a second: least, mean, most", "", probes);
        table.row("changes meanwhile", "", revision(cluster) - revision);
    }

    private void killOne(RegistryCluster cluster, ProbeTargetServer services) {
        long revision = revision(cluster);
        cluster.process("n3").kill();
        long killedNanos = System.nanoTime();
        services.resetProbed();
        await("the checks of the killed node to resume", () -> services.probed() == checks);
        table.row("a node killed: all probed again after", "s", (System.nanoTime() - killedNanos) / 1e9);
        table.row("changes meanwhile", "", revision(cluster) - revision);
    }

    private void freezeAll(RegistryCluster cluster, ProbeTargetServer services) {
        awaitHealthy(cluster, checks);
        long frozenNanos = System.nanoTime();
        services.freeze();
        awaitHealthy(cluster, 0);
        table.row("all frozen: all DOWN after", "s", (System.nanoTime() - frozenNanos) / 1e9);
    }

    private void row(String measure, String unit, DoubleStream figures) {
        table.row(measure, unit, figures.mapToObj(ResultTable::formatNumber).collect(Collectors.joining(" / ")));
    }

    private static void awaitHealthy(RegistryCluster cluster, int instances) {
        try (RegistryClient client =
                cluster.client().callDeadline(CALL_DEADLINE).build()) {
            ServicesQuery all = ServicesQuery.of("default");
            IntSupplier healthy = () ->
                    client.allServices(all).mapToInt(ServiceSummary::healthy).sum();
            await(instances + " healthy instances", () -> healthy.getAsInt() == instances);
        }
    }

    private static long revision(RegistryCluster cluster) {
        return cluster.status("n1").getHeader().getRevision();
    }

    private static void await(String what, BooleanSupplier done) {
        Polling.await(what, Polling.TIMEOUT, POLL_INTERVAL, done);
    }
}
