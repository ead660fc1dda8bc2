package io.serviceregistry.bench.soak;

import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.SetGrantRequest;
import io.serviceregistry.testkit.Polling;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code registry-bench soak}: looks for leaks in a long run with all features enabled. */
@Command(
        name = "soak",
        description = {
            "Runs three nodes from the package with all features, a steady load and periodic faults, and reports their resources every minute.",
            "Exits with 1 on sustained growth, a stalled workload, a lost write or an expired live lease, and with 3 if the run is too short to judge growth."
        })
public final class SoakCommand extends BenchmarkCommand {
    private static final int SAMPLE_INTERVAL_SECONDS = 60;
    private static final int LOCAL_SERVICES_PER_REMOTE_SERVICE = 10;

    /** Fast enough to fill the stored change history, whose limit of 50,000 records is not configurable, during the warm-up. */
    private static final int LOCAL_BATCH_SECONDS = 2;

    private static final int REMOTE_BATCH_SECONDS = 6;

    @Option(
            names = "--package",
            required = true,
            paramLabel = "FILE",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "The tar.gz that cluster-config/packages/build writes.")
    private Path archive = Path.of("");

    @Option(names = "--minutes", description = "Duration, after the instances have registered.")
    private int minutes = 60;

    @Option(names = "--instances", description = "Instances, in services of 100. The mirror has a tenth as many.")
    private int instances = 20_000;

    @Option(
            names = "--clients",
            description = "Additional clients, each with its own connection, one lease and three watches.")
    private int clients = 300;

    @Option(
            names = "--replicas",
            description =
                    "Read replicas. Each serves as many of the additional clients as an average voter, and never restarts.")
    private int replicas;

    @Option(names = "--fault-seconds", description = "Interval between faults.")
    private int faultSeconds = 180;

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(
                minutes >= 1 && clients >= 1 && faultSeconds >= 1,
                "--minutes, --clients and --fault-seconds must be 1 or more");
        require(
                instances > 0 && instances % RollingDeployments.SERVICE_SIZE == 0,
                "--instances: " + instances + " (expected: a positive multiple of " + RollingDeployments.SERVICE_SIZE
                        + ')');
        require(replicas >= 0, "--replicas: " + replicas + " (expected: 0 or more)");
        UnpackedPackage installation = unpack();
        print(environment().text());
        println("package " + installation.version() + ", " + instances + " instances, " + clients + " clients, "
                + minutes + " minutes; files in " + runDirectory());
        for (String variable : List.of("JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS")) {
            Optional.ofNullable(System.getenv(variable))
                    .ifPresent(value -> println("the nodes inherit " + variable + '=' + value));
        }
        SoakVerdict verdict = new SoakVerdict(this::println);
        try (PrintWriter errors =
                        new PrintWriter(Files.newBufferedWriter(runDirectory().resolve("failed-steps.log")), true);
                SoakClusters clusters = new SoakClusters(runDirectory(), node(), installation, replicas);
                PacedWorkloads workloads = new PacedWorkloads(error -> errors.println(Instant.now() + " " + error))) {
            clusters.start();
            run(clusters, workloads, verdict);
        } catch (IOException | IllegalStateException | RegistryException e) {
            // The samples up to this point may explain the failure, so they are still reported.
            verdict.fail("the run ended early: " + e);
        }
        return verdict.conclude();
    }

    private UnpackedPackage unpack() {
        String problem =
                "--package: " + archive + " (expected: the tar.gz that cluster-config/packages/build writes): ";
        require(Files.isRegularFile(archive), problem + "not a file");
        try {
            return UnpackedPackage.unpack(archive, runDirectory().resolve("package"), node().javaHome());
        } catch (IOException | IllegalStateException e) {
            throw new CommandLine.ParameterException(spec.commandLine(), problem + e.getMessage(), e);
        }
    }

    private void run(SoakClusters clusters, PacedWorkloads workloads, SoakVerdict verdict)
            throws IOException, InterruptedException {
        RegistryCluster local = clusters.local().cluster();
        RegistryClient operator =
                workloads.connect(local.operator().clientBuilder().addresses(local.addresses()));
        // DNS clients are anonymous.
        var anonymous = SetGrantRequest.newBuilder()
                .setWho("anonymous")
                .addRules(Rules.parse("discover:" + RollingDeployments.SERVICE_PREFIX + '*'));
        AdminCalls.of(operator).call(AccessServiceGrpc.getSetGrantMethod(), anonymous.build());
        int services = instances / RollingDeployments.SERVICE_SIZE;
        List<RollingDeployments> deployments = List.of(
                new RollingDeployments(local, services, LOCAL_BATCH_SECONDS, workloads, verdict),
                new RollingDeployments(
                        clusters.remote().cluster(),
                        Math.max(1, services / LOCAL_SERVICES_PER_REMOTE_SERVICE),
                        REMOTE_BATCH_SECONDS,
                        workloads,
                        verdict));
        ProcessFleet fleet = new ProcessFleet(local, clients, workloads, verdict);
        LockAndKeyWorkloads locksAndKeys = new LockAndKeyWorkloads(local, workloads, verdict);
        BackgroundWorkloads.start(clusters, operator, workloads);
        local.allIds().forEach(id -> new ProtocolWorkloads(clusters, id, services, this::println).start(workloads));
        try {
            sampleAndInjectFaults(clusters, operator, fleet, verdict);
        } finally {
            println(System.lineSeparator() + workloads.stop(verdict));
        }

        clusters.local().awaitHealthy("at the end");
        deployments.forEach(RollingDeployments::verifyAll);
        fleet.verifyAll();
        locksAndKeys.verifyAll();
        clusters.local().digests().violations().forEach(violation -> verdict.fail(violation.toString()));
    }

    /** Runs on one thread, so that no sample is taken during a fault. */
    private void sampleAndInjectFaults(
            SoakClusters clusters, RegistryClient operator, ProcessFleet fleet, SoakVerdict verdict)
            throws IOException, InterruptedException {
        List<NodeResourceSampler> samplers = clusters.local().allNodes().stream()
                .map(id -> new NodeResourceSampler(clusters, id))
                .toList();
        Path histograms = Files.createDirectories(runDirectory().resolve("histograms"));
        printRow("time", "node", Stream.of(NodeResource.values()).map(NodeResource::label));
        long startNanos = System.nanoTime();
        long totalSeconds = TimeUnit.MINUTES.toSeconds(minutes);
        int faults = 0;
        for (long second = 0; second <= totalSeconds; second++) {
            Polling.sleepUntil(startNanos + TimeUnit.SECONDS.toNanos(second));
            clusters.requireAlive();
            if (second % SAMPLE_INTERVAL_SECONDS == 0) {
                Map<String, Long> fleetConnections = new LinkedHashMap<>();
                for (NodeResourceSampler sampler : samplers) {
                    Duration scheduled = Duration.ofSeconds(second);
                    Map<NodeResource, Double> values = sampler.sample(
                            histograms.resolve(sampler.node() + "-minute-" + scheduled.toMinutes() + ".txt"));
                    values.forEach((resource, value) -> verdict.add(sampler.node(), resource, scheduled, value));
                    long connections = sampler.countFleetConnections();
                    verdict.checkFleetConnections(sampler.node(), connections, clients);
                    fleetConnections.put(sampler.node(), connections);
                    printRow(
                            timeSince(startNanos),
                            sampler.node(),
                            Stream.of(NodeResource.values())
                                    .map(values::get)
                                    .map(value -> value == null ? "" : ResultTable.formatNumber(value)));
                }
                printRow(timeSince(startNanos), "connections of the fleet: " + fleetConnections, Stream.empty());
                printRow(
                        timeSince(startNanos),
                        "the generator delayed clients by up to "
                                + fleet.drainMaxLag().toMillis() + " ms",
                        Stream.empty());
            }
            if (second > 0 && second < totalSeconds && second % faultSeconds == 0) {
                SoakFault fault = SoakFault.values()[faults++ % SoakFault.values().length];
                printRow(timeSince(startNanos), "fault: " + fault.description(), Stream.empty());
                fault.run(clusters, operator);
                clusters.local().cluster().certificates().orElseThrow().renew();
            }
        }
    }

    private void printRow(String time, String subject, Stream<String> cells) {
        println("%6s  %-4s%s"
                .formatted(
                        time, subject, cells.map(cell -> "%14s".formatted(cell)).collect(Collectors.joining())));
    }

    private static String timeSince(long startNanos) {
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        return String.format(Locale.ROOT, "%d:%02d", elapsed.toMinutes(), elapsed.toSecondsPart());
    }
}
