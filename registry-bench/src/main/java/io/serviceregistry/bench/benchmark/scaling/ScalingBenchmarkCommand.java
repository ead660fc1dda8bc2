package io.serviceregistry.bench.benchmark.scaling;

import io.netty.channel.EventLoopGroup;
import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.benchmark.scaling.ScalingOperation.Sample;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.HttpClientConnection;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code registry-bench scaling}: compares the cost of daily work in a small and a large registry. */
@Command(
        name = "scaling",
        description = {
            "Starts one node, and measures host drains, lists of the whole catalog, Eureka lookups and a rollout at two sizes of the registry.",
            "Takes about five minutes. Fails if a request is rejected, or if a cost grows more than twice as fast as its result."
        })
public final class ScalingBenchmarkCommand extends BenchmarkCommand {
    private static final String NODE = "n1";
    private static final String SETTINGS = "consul: {enabled: true}\neureka: {enabled: true}\n";

    /** The smallest fleet that has a host to drain. */
    private static final int MIN_SIZE = 20;

    @Option(names = "--small", description = "Instances of the small registry.")
    private int small = 5_000;

    @Option(names = "--large", description = "Instances of the large registry.")
    private int large = 50_000;

    @Option(
            names = "--node-checkout",
            paramLabel = "DIRECTORY",
            description = "A built checkout whose node is measured instead of this one's, such as an earlier release.")
    private @Nullable Path nodeCheckout;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "TEXT",
            description = "Runs only the operations whose names contain one of these texts.")
    private List<String> only = List.of();

    @Option(names = "--heap", description = "Maximum heap of the node.")
    private String heap = "1g";

    @Option(
            names = "--rounds",
            description =
                    "Measurements of each operation and size, after one for warm-up. The report has their median.")
    private int rounds = 3;

    @Option(names = "--seconds", description = "Duration of one measurement.")
    private double seconds = 2;

    @Option(names = "--max-factor", description = "How many times as fast as its result a cost may grow.")
    private double maxFactor = 2;

    @Override
    public Integer call() {
        require(
                small >= MIN_SIZE && large > small,
                "--small must be " + MIN_SIZE + " or more, and --large more than that");
        require(
                rounds >= 1 && seconds > 0 && maxFactor > 0,
                "--rounds, --seconds and --max-factor must be more than 0");
        Path measured = nodeCheckout == null ? checkout : nodeCheckout.toAbsolutePath();
        require(
                Files.isDirectory(measured.resolve("registry-node/target/dist/lib")),
                measured + " is not a built checkout");
        print(environment().text());
        println("node: " + measured);
        // With C1 alone, compilation ends during the warm-up, and the second size does not get faster code than the
        // first.
        NodeJvmCommand java = NodeJvmCommand.ofCheckout(measured)
                .withProductionFlags(measured)
                .plusFlags(List.of("-Xmx" + heap, "-XX:TieredStopAtLevel=1"));
        RegistryCluster cluster = newCluster(1, java, SETTINGS).withHttp();
        return runOn(cluster, () -> {
            EventLoopGroup loops = DaemonThreadFactories.eventLoops(1);
            try (RegistryClient client =
                            cluster.client().callDeadline(Duration.ofMinutes(1)).build();
                    GrpcChannels channels = new GrpcChannels(cluster.addresses(), 1)) {
                int port = cluster.httpPort(NODE);
                Duration duration = Duration.ofNanos((long) (seconds * 1e9));
                HostFleet fleet = new HostFleet(loops, port);
                List<HttpClientConnection> connections = Stream.generate(
                                () -> new HttpClientConnection(loops.next(), port, true))
                        .limit(DailyOperations.HOSTS)
                        .toList();
                List<ScalingOperation> operations = new ArrayList<>(
                        new DailyOperations(fleet, connections, () -> cluster.cpuMicros(NODE), duration).prepare());
                operations.add(new ScalingOperation(
                        "open the Services page",
                        ScalingOperation.Unit.KILOBYTES,
                        false,
                        new ServicesPageLoad(port)::measure));
                RolloutTraffic rollout =
                        new RolloutTraffic(client, connections.get(0), channels.forIndex(0), duration.dividedBy(10));
                // The rollout comes last, because its services stay registered.
                operations.add(new ScalingOperation(
                        "watch of a rollout under a share",
                        ScalingOperation.Unit.KILOBYTES,
                        false,
                        () -> rollout.measure(fleet.size() / 10)));
                operations.removeIf(each -> !only.isEmpty() && only.stream().noneMatch(each.name()::contains));
                require(!operations.isEmpty(), "--only matches no operation");
                return compare(fleet, operations);
            } finally {
                var unused = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            }
        });
    }

    private boolean compare(HostFleet fleet, List<ScalingOperation> operations) {
        fleet.growTo(small);
        List<Sample> before = operations.stream().map(this::measure).toList();
        fleet.growTo(large);
        ScalingReport report = new ScalingReport(small, large, maxFactor);
        for (int i = 0; i < operations.size(); i++) {
            report.add(operations.get(i), before.get(i), measure(operations.get(i)));
        }
        print(report);
        return report.passed();
    }

    /** Returns the median cost, with the most rejections of any round. */
    private Sample measure(ScalingOperation operation) {
        Sample first = operation.measure().get();
        if (!operation.repeatable()) {
            return first;
        }
        List<Sample> samples = Stream.generate(operation.measure())
                .limit(rounds)
                .sorted(Comparator.comparingDouble(Sample::cost))
                .toList();
        Sample median = samples.get(rounds / 2);
        return new Sample(
                median.cost(),
                median.resultBytes(),
                samples.stream().mapToInt(Sample::rejected).reduce(first.rejected(), Math::max));
    }
}
