package io.serviceregistry.bench.benchmark.visibility;

import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.benchmark.LoadDurationOptions;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.report.RunEnvironment;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code registry-bench visible}: measures how soon registrations and lease expiries become visible on every node. */
@Command(
        name = "visible",
        description = {
            "Starts three nodes, registers instances at a fixed rate, and measures the time until"
                    + " each is acknowledged, reported by a watch on every node, and returned by reads on"
                    + " followers. Then measures how soon watches report lease expiries.",
            "",
            "With --address, uses an existing cluster. The registered instances remain until their" + " leases expire."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:success",
            "1:a guarantee was violated (a read after an acknowledgement missed the instance, a watch"
                    + " missed or repeated an event, or a lease expired early), or the run failed",
            "2:usage error"
        })
public final class VisibilityCommand extends BenchmarkCommand {
    @Option(
            names = "--address",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Client addresses of all nodes of an existing cluster, to use instead of starting one.")
    private List<String> addresses = List.of();

    @Option(names = "--rate", description = "Registrations per second.")
    private double rate = 50;

    @Option(names = "--poll-every", description = "Poll with local reads for one in this many registrations.")
    private int pollEvery = 10;

    @Option(names = "--lapses", description = "Lease expiries to measure, after a quarter as many for warm-up.")
    private int lapses = 200;

    @Option(names = "--json", description = "Print JSON instead of tables.")
    private boolean json;

    @Mixin
    private LoadDurationOptions phases = new LoadDurationOptions(10, 30);

    @Override
    public Integer call() {
        VisibilityBenchmarkSettings plan = new VisibilityBenchmarkSettings(rate, phases.get(), pollEvery, lapses);

        if (!addresses.isEmpty()) {
            return run(addresses, plan, RunEnvironment.ofMachine(checkout, checkout));
        }
        RunEnvironment environment = environment();
        RegistryCluster cluster = newCluster(3, node(), "");
        return runOn(cluster, () -> run(cluster.addresses(), plan, environment) == 0);
    }

    private int run(List<String> nodes, VisibilityBenchmarkSettings plan, RunEnvironment environment) {
        VisibilityReport report = VisibilityBenchmark.run(nodes, plan);
        print(json ? report.json(environment) : environment.text() + report.text());

        return report.exitCode();
    }
}
