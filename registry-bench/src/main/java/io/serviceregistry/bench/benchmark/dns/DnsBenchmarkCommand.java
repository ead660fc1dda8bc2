package io.serviceregistry.bench.benchmark.dns;

import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.cluster.RunDirectory;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.bench.report.RunEnvironment;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.testkit.NodeJvmCommand;
import io.serviceregistry.testkit.PortAllocator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code registry-bench dns}: measures the latency and CPU cost of DNS queries on one node. */
@Command(
        name = "dns",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts three nodes and queries one of them over UDP for the A and SRV records of services.",
            "The load generator and the nodes share the machine. Latency is measured from the"
                    + " scheduled time of a query. Fails if a response is wrong."
        })
public final class DnsBenchmarkCommand implements Callable<Integer> {
    private static final String NODE = "n1";

    private static final int MAX_IN_FLIGHT = 250;

    @Option(names = "--rate", defaultValue = "20000", description = "Queries per second (${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = "--services",
            defaultValue = "1000",
            description = "Services, queried round-robin (${DEFAULT-VALUE}).")
    private int services;

    @Option(names = "--instances", defaultValue = "10", description = "Instances per service (${DEFAULT-VALUE}).")
    private int instances;

    @Option(names = "--changes", description = "Changes per second to the first service during the run (none).")
    private int changes;

    @Option(
            names = "--seconds",
            defaultValue = "20",
            description = "Duration of the measurement, after an equally long warm-up (${DEFAULT-VALUE}).")
    private int seconds;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException {
        if (rate < 1 || services < 1 || instances < 1 || seconds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--rate, --services, --instances and --seconds must be 1 or more");
        }
        Path checkout = RunDirectory.checkout();
        RunDirectory run = RunDirectory.create(RunDirectory.inTarget(checkout));
        Path data = run.path().resolve("registry");
        NodeJvmCommand java =
                NodeJvmCommand.ofCheckout(checkout).withFlags(List.of("-Xms1g", "-Xmx1g", "-XX:+UseG1GC"));
        InetSocketAddress address = new InetSocketAddress(
                InetAddress.getLoopbackAddress(), PortAllocator.find(1).get(0));
        DnsLoad.Result result;
        ScheduledExecutorService changer = Executors.newSingleThreadScheduledExecutor();
        try (RegistryCluster cluster = new RegistryCluster(3, data, java, "").withDns(NODE, address.getPort());
                RegistryClient client =
                        cluster.client().callDeadline(Duration.ofMinutes(1)).build()) {
            cluster.start();
            DnsLoad load = new DnsLoad(address, register(client), instances);
            if (changes > 0) {
                scheduleChanges(client, changer);
            }
            var unused = load.run(rate, seconds);
            long pid = cluster.process(NODE).pid();
            long beforeMicros = ProcessCpu.micros(pid);
            result = load.run(rate, seconds);
            ResultTable table = table(result, ProcessCpu.micros(pid) - beforeMicros);
            spec.commandLine()
                    .getOut()
                    .append(RunEnvironment.ofMachine(checkout, run.path()).text())
                    .append(table.toString())
                    .flush();
        } finally {
            changer.shutdownNow();
        }
        run.delete(data);
        return result.wrong() == 0 && result.correct() > 0 ? 0 : 1;
    }

    private List<String> register(RegistryClient client) {
        Queue<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (int i = 0; i < services * instances; i++) {
            inFlight.add(client.async().register(instance(i / instances, i % instances)));
            if (inFlight.size() > MAX_IN_FLIGHT) {
                inFlight.remove().join();
            }
        }
        inFlight.forEach(CompletableFuture::join);
        return IntStream.range(0, services).mapToObj(i -> "service-" + i).toList();
    }

    /** Re-registers the same instance at a fixed rate; each registration replaces the previous one. */
    private void scheduleChanges(RegistryClient client, ScheduledExecutorService thread) {
        var unused = thread.scheduleAtFixedRate(
                () -> {
                    var unusedResult = client.async().register(instance(0, 0));
                },
                0,
                1_000_000_000 / changes,
                TimeUnit.NANOSECONDS);
    }

    private static InstanceSpec instance(int service, int number) {
        String endpoint = "http://10." + (number >> 16) + '.' + ((number >> 8) & 0xFF) + '.' + (number & 0xFF);
        return InstanceSpec.of("service-" + service, "i-" + number, endpoint).withLease(LeasePolicy.withoutTtl());
    }

    private ResultTable table(DnsLoad.Result result, long cpuMicros) {
        ResultTable table = new ResultTable("measure", "unit", "figure");
        table.row("right answers", "1/s", ResultTable.formatNumber(result.correct() / (double) seconds));
        table.row("wrong answers", "", Long.toString(result.wrong()));
        table.row("lost questions", "", Long.toString(result.sent() - result.correct() - result.wrong()));
        result.latency().addTo(table);
        table.row("CPU of the node", "cores", ResultTable.formatNumber(cpuMicros / 1e6 / seconds));
        table.row("CPU of the node for a question", "us", ResultTable.formatNumber(cpuMicros / (double) result.sent()));
        return table;
    }
}
