package io.serviceregistry.bench.benchmark.visibility;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.cluster.RunDirectory;
import io.serviceregistry.bench.load.LoadPhases;
import io.serviceregistry.bench.report.RunEnvironment;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code registry-bench visible}: measures how soon registrations and lease expiries become visible on every node. */
@Command(
        name = "visible",
        mixinStandardHelpOptions = true,
        sortOptions = false,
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
public final class VisibilityCommand implements Callable<Integer> {
    @Option(
            names = "--address",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Client addresses of all nodes of an existing cluster, to use instead of starting one.")
    private List<String> addresses = List.of();

    @Option(names = "--rate", defaultValue = "50", description = "Registrations per second (${DEFAULT-VALUE}).")
    private double rate;

    @Option(
            names = "--warm-up",
            defaultValue = "10",
            paramLabel = "SECONDS",
            description = "Duration of the warm-up (${DEFAULT-VALUE}).")
    private double warmUp;

    @Option(
            names = "--seconds",
            defaultValue = "30",
            paramLabel = "SECONDS",
            description = "Duration of the measurement (${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--poll-every",
            defaultValue = "10",
            description = "Poll with local reads for one in this many registrations (${DEFAULT-VALUE}).")
    private int pollEvery;

    @Option(
            names = "--lapses",
            defaultValue = "200",
            description = "Lease expiries to measure, after a quarter as many for warm-up (${DEFAULT-VALUE}).")
    private int lapses;

    @Option(names = "--json", description = "Print JSON instead of tables.")
    private boolean json;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        VisibilityPlan plan = new VisibilityPlan(rate, LoadPhases.ofSeconds(warmUp, seconds), pollEvery, lapses);
        Path checkout = RunDirectory.checkout();
        if (!addresses.isEmpty()) {
            return run(addresses, plan, RunEnvironment.ofMachine(checkout, checkout));
        }
        RunDirectory run = RunDirectory.create(RunDirectory.inTarget(checkout));
        RunEnvironment environment = RunEnvironment.ofMachine(checkout, run.path());
        NodeJvmCommand java = NodeJvmCommand.ofCheckout(checkout);
        int exitCode;
        try (RegistryCluster cluster = new RegistryCluster(3, run.path().resolve("registry"), java, "")) {
            cluster.start();
            exitCode = run(cluster.addresses(), plan, environment);
        }
        if (exitCode == 0) {
            run.delete(run.path().resolve("registry"));
        }
        return exitCode;
    }

    private int run(List<String> nodes, VisibilityPlan plan, RunEnvironment environment) {
        VisibilityReport report = VisibilityBenchmark.run(nodes, plan);
        PrintWriter out = spec.commandLine().getOut();
        out.print(json ? report.json(environment) : environment.text() + report.text());
        out.flush();
        return report.exitCode();
    }
}
