package io.serviceregistry.bench.benchmark.security;

import io.serviceregistry.bench.cluster.DirectoryTree;
import io.serviceregistry.bench.cluster.RunDirectory;
import io.serviceregistry.bench.load.InstanceNames;
import io.serviceregistry.bench.report.RunEnvironment;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code registry-bench security}: measures the cost of TLS and access control, and how well limits isolate clients. */
@Command(
        name = "security",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures the cost of TLS and access control, and how a client that exceeds a limit" + " affects others.",
            "",
            "Starts its own clusters on loopback. Reports medians and ratios of interleaved runs,"
                    + " without a pass or fail result."
        })
public final class SecurityBenchmarkCommand implements Callable<Integer> {
    /** Lowest usable rate limit, because a client starts by registering the instances of two services. */
    private static final int MIN_RATE_LIMIT = 2 * InstanceNames.PER_SERVICE;

    enum Part {
        COST,
        BUDGET,
        LIMITS
    }

    @Option(names = "--part", split = ",", description = "Parts to run: ${COMPLETION-CANDIDATES} (all).")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--rounds", defaultValue = "5", description = "Runs per metric (${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--warm-up",
            defaultValue = "30",
            paramLabel = "SECONDS",
            description = "Warm-up before the first round, divided among the compared conditions (${DEFAULT-VALUE}).")
    private double warmUp;

    @Option(
            names = "--seconds",
            defaultValue = "2",
            paramLabel = "SECONDS",
            description = "Duration of each measured run (${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--budget",
            defaultValue = "100",
            description = "Rate limit in calls per second, for each kind of call, client and node; well-behaved"
                    + " clients use half of it (${DEFAULT-VALUE}).")
    private int budget;

    @Option(names = "--keep", description = "Keep the data and logs in registry-bench/target/runs.")
    private boolean keep;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        if (rounds < 1 || warmUp <= 0 || seconds <= 0) {
            throw new ParameterException(spec.commandLine(), "--rounds, --warm-up and --seconds must be above 0");
        }
        if (budget < MIN_RATE_LIMIT) {
            throw new ParameterException(spec.commandLine(), "--budget must be at least " + MIN_RATE_LIMIT);
        }
        Path checkout = RunDirectory.checkout();
        Path directory = RunDirectory.create(RunDirectory.inTarget(checkout)).path();
        NodeJvmCommand java = NodeJvmCommand.ofCheckout(checkout)
                .withFlags(List.of("-Xms256m", "-Xmx1g", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError"));
        SecurityBenchmarkContext context = new SecurityBenchmarkContext(
                java,
                directory,
                rounds,
                warmUp,
                seconds,
                budget,
                spec.commandLine().getOut()::println);
        context.output().accept(RunEnvironment.ofMachine(checkout, directory).text());
        for (Part part : EnumSet.copyOf(parts)) {
            context.output().accept(part.name());
            switch (part) {
                case COST -> SecurityOverheadBenchmark.measure(context);
                case BUDGET -> IsolationBenchmark.measureRateLimits(context);
                case LIMITS -> IsolationBenchmark.measureConnectionLimits(context);
            }
        }
        if (keep) {
            context.output().accept("kept: " + directory);
        } else {
            DirectoryTree.delete(directory);
        }
        return 0;
    }
}
