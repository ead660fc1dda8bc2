package io.serviceregistry.bench.benchmark.dns;

import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.internal.port.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code registry-bench dns}: measures the latency and CPU cost of DNS queries on one node. */
@Command(
        name = "dns",
        description = {
            "Starts three nodes and queries one of them over UDP for the A and SRV records of services.",
            "The load generator and the nodes share the machine. Latency is measured from the"
                    + " scheduled time of a query. Fails if a response is wrong."
        })
public final class DnsBenchmarkCommand extends BenchmarkCommand {
    private static final String NODE = "n1";

    private static final int MAX_IN_FLIGHT = 250;

    @Option(names = "--rate", description = "Queries per second.")
    private int rate = 20_000;

    @Option(names = "--services", description = "Services, queried round-robin.")
    private int services = 1_000;

    @Option(names = "--instances", description = "Instances per service.")
    private int instances = 10;

    @Option(names = "--changes", description = "Changes per second to the first service during the run (none).")
    private int changes;

    @Option(names = "--seconds", description = "Duration of the measurement, after an equally long warm-up.")
    private int seconds = 20;

    @Override
    public Integer call() {
        require(
                rate >= 1 && services >= 1 && instances >= 1 && seconds >= 1,
                "--rate, --services, --instances and --seconds must be 1 or more");
        print(environment().text());
        int port = FreePorts.find(1).get(0);
        RegistryCluster cluster = newCluster(3, node(), "").withDns(NODE, port);
        List<String> names =
                IntStream.range(0, services).mapToObj(i -> "service-" + i).toList();
        var load =
                new DnsLoadGenerator(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), names, instances);
        return runOn(cluster, () -> {
            try (RegistryClient client =
                    cluster.client().callDeadline(Duration.ofMinutes(1)).build()) {
                LoadDriver.preload(
                        SimulatedLoadClient.copies(MAX_IN_FLIGHT, call -> register(client, call.number())),
                        (long) services * instances);
                // Each change registers the first instance again, which replaces it.
                List<SimulatedLoadClient> changers =
                        SimulatedLoadClient.copies(changes > 0 ? MAX_IN_FLIGHT : 0, call -> register(client, 0));
                try (LoadDriver changing = LoadDriver.startUntilClosed(changers, changes)) {
                    var unused = load.run(rate, seconds);
                    long beforeMicros = cluster.cpuMicros(NODE);
                    DnsLoadGenerator.Result result = load.run(rate, seconds);
                    print(table(result, cluster.cpuMicros(NODE) - beforeMicros));
                    return result.wrong() == 0 && result.correct() > 0;
                }
            }
        });
    }

    private CompletableFuture<?> register(RegistryClient client, long number) {
        long id = number % instances;
        InstanceSpec instance = InstanceSpec.of(
                "service-" + number / instances, "i-" + id, "http://" + BenchmarkInstanceData.address(id));
        return client.async().register(instance.withLease(LeasePolicy.withoutTtl()));
    }

    private ResultTable table(DnsLoadGenerator.Result result, long cpuMicros) {
        ResultTable table = ResultTable.ofMeasurements();
        table.row("right answers", "1/s", result.correct() / (double) seconds);
        table.row("wrong answers", "", result.wrong());
        table.row("lost questions", "", result.sent() - result.correct() - result.wrong());
        result.latency().addTo(table);
        table.row("CPU of the node", "cores", cpuMicros / 1e6 / seconds);
        table.row("CPU of the node for a question", "us", cpuMicros / (double) result.sent());
        return table;
    }
}
