package io.serviceregistry.bench.benchmark.growth;

import io.netty.channel.EventLoopGroup;
import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.benchmark.dns.DnsLoadGenerator;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.HttpClientConnection;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code registry-bench growth}: compares the cost of one change plus one read in a small and a large service. */
@Command(
        name = "growth",
        description = {
            "Starts one node, and measures its CPU time for one change plus one read in each API, alternating between a small and a large service.",
            "Then counts the DNS queries that are lost while the large service changes. Takes about two minutes. Fails if a read fails."
        })
public final class GrowthBenchmarkCommand extends BenchmarkCommand {
    private static final String NODE = "n1";
    /** Without its limits on pushes, xDS sends each change on its own. */
    private static final String SETTINGS = """
            consul: {enabled: true}
            eureka: {enabled: true}
            xds: {enabled: true, push-interval: 1ms, max-push-size-per-second: 1GB}
            """;

    private static final int DNS_TIMEOUT_MILLIS = 20_000;

    @Option(names = "--small", description = "Instances of the small service.")
    private int small = 500;

    @Option(names = "--large", description = "Instances of the large service.")
    private int large = 5_000;

    @Option(
            names = "--rounds",
            description = "Measurements of each reader and size, after one for warm-up. The report has their median.")
    private int rounds = 3;

    @Option(names = "--seconds", description = "Duration of one measurement.")
    private double seconds = 0.75;

    @Option(names = "--dns-rate", description = "DNS queries per second while losses are counted.")
    private int dnsRate = 5_000;

    @Option(names = "--dns-changes", description = "Changes per second while losses are counted.")
    private int dnsChanges = 500;

    @Option(names = "--dns-seconds", description = "Time for which losses are counted.")
    private int dnsSeconds = 4;

    private record Sample(double cpuMillis, long responseBytes) {}

    @Override
    public Integer call() {
        require(small >= 1 && large >= small, "--small must be 1 or more, and --large at least as much");
        require(rounds >= 1 && seconds > 0, "--rounds and --seconds must be more than 0");
        require(
                dnsRate >= 1 && dnsChanges >= 1 && dnsSeconds >= 1,
                "--dns-rate, --dns-changes and --dns-seconds must be 1 or more");
        print(environment().text());
        InetSocketAddress dnsAddress = new InetSocketAddress(
                InetAddress.getLoopbackAddress(), FreePorts.find(1).get(0));
        // With C1 alone, compilation ends during the warm-up and does not count as the cost of a reader.
        NodeJvmCommand java = node().plusFlags(List.of("-XX:TieredStopAtLevel=1"));
        RegistryCluster cluster = newCluster(1, java, SETTINGS).withHttp().withDns(NODE, dnsAddress.getPort());
        return runOn(cluster, () -> {
            EventLoopGroup loops = DaemonThreadFactories.eventLoops(1);
            try (RegistryClient client =
                            cluster.client().callDeadline(Duration.ofMinutes(1)).build();
                    DatagramSocket dns = new DatagramSocket()) {
                dns.connect(dnsAddress);
                dns.setSoTimeout(DNS_TIMEOUT_MILLIS);
                ChangingService few = new ChangingService(client, "small", small);
                ChangingService many = new ChangingService(client, "large", large);
                HttpClientConnection http = new HttpClientConnection(loops.next(), cluster.httpPort(NODE), false);
                print(compare(
                        cluster, new GrowthReaders(http, dns, new ChangingService(client, "other", 1)), few, many));
                return countDnsLosses(dnsAddress, many);
            } finally {
                var unused = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            }
        });
    }

    private ResultTable compare(
            RegistryCluster cluster, GrowthReaders readers, ChangingService few, ChangingService many) {
        ResultTable table = new ResultTable(
                "ms of CPU per change and read", small + " instances", large + " instances", "ratio", "response bytes");
        readers.all().forEach((name, reader) -> {
            List<Sample> ofFew = new ArrayList<>();
            List<Sample> ofMany = new ArrayList<>();
            try (GrpcChannels channels = new GrpcChannels(cluster.addresses(), 1)) {
                LongSupplier readFew = reader.open(few, channels.forIndex(0));
                LongSupplier readMany = reader.open(many, channels.forIndex(0));
                for (int round = 0; round <= rounds; round++) {
                    ofFew.add(measure(cluster, readFew));
                    ofMany.add(measure(cluster, readMany));
                }
            }
            double base = medianAfterWarmUp(ofFew).cpuMillis();
            Sample grown = medianAfterWarmUp(ofMany);
            table.row(
                    name,
                    base,
                    grown.cpuMillis(),
                    base == 0 ? Double.NaN : grown.cpuMillis() / base,
                    grown.responseBytes());
        });
        return table;
    }

    private Sample measure(RegistryCluster cluster, LongSupplier operation) {
        long beforeMicros = cluster.cpuMicros(NODE);
        long startNanos = System.nanoTime();
        long bytes = 0;
        int operations = 0;
        do {
            bytes += operation.getAsLong();
            operations++;
        } while ((System.nanoTime() - startNanos) / 1e9 < seconds);
        return new Sample((cluster.cpuMicros(NODE) - beforeMicros) / 1e3 / operations, bytes / operations);
    }

    private Sample medianAfterWarmUp(List<Sample> samples) {
        return samples.stream()
                .skip(1)
                .sorted(Comparator.comparingDouble(Sample::cpuMillis))
                .toList()
                .get(rounds / 2);
    }

    /** Prints the losses, and returns false if a response was wrong or there was none. */
    private boolean countDnsLosses(InetSocketAddress address, ChangingService service) throws IOException {
        DnsLoadGenerator load = new DnsLoadGenerator(address, List.of(service.name()), service.size());
        try (LoadDriver changing = LoadDriver.startUntilClosed(service.writers(), dnsChanges)) {
            DnsLoadGenerator.Result result = load.run(dnsRate, dnsSeconds);
            ResultTable table = new ResultTable("DNS at " + dnsChanges + " changes a second", "unit", "figure");
            table.row("queries", "", result.sent());
            table.row("lost queries", "", result.sent() - result.correct() - result.wrong());
            table.row("wrong responses", "", result.wrong());
            result.latency().addTo(table);
            println("");
            print(table);
            return result.wrong() == 0 && result.correct() > 0;
        }
    }
}
