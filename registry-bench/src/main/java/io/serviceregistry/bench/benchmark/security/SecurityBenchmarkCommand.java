package io.serviceregistry.bench.benchmark.security;

import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.benchmark.LoadDurationOptions;
import io.serviceregistry.bench.cluster.DirectoryDeleter;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code registry-bench security}: measures the cost of TLS and access control, and how well limits isolate clients. */
@Command(
        name = "security",
        description = {
            "Measures the cost of TLS and access control, and how a client that exceeds a limit" + " affects others.",
            "",
            "Starts its own clusters on loopback. Reports medians and ratios of interleaved runs,"
                    + " without a pass or fail result. The warm-up is divided among the compared conditions."
        })
public final class SecurityBenchmarkCommand extends BenchmarkCommand {
    /** Lowest usable rate limit, because a client starts by registering the instances of two services. */
    private static final int MIN_RATE_LIMIT = 2 * InstanceNameGenerator.PER_SERVICE;

    enum Part {
        COST,
        BUDGET,
        LIMITS
    }

    @Option(names = "--part", split = ",", description = "Parts to run.")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--rounds", description = "Runs per metric.")
    private int rounds = 5;

    @Option(
            names = "--budget",
            description = "Rate limit in calls per second, for each kind of call, client and node; well-behaved"
                    + " clients use half of it.")
    private int budget = 100;

    @Option(names = "--keep", description = "Keep the data and logs in registry-bench/target/runs.")
    private boolean keep;

    @Mixin
    private LoadDurationOptions phases = new LoadDurationOptions(30, 2);

    @Override
    public Integer call() {
        require(rounds >= 1 && !phases.get().warmUp().isZero(), "--rounds and --warm-up must be above 0");
        require(budget >= MIN_RATE_LIMIT, "--budget must be at least " + MIN_RATE_LIMIT);
        Path directory = runDirectory();
        NodeJvmCommand java = node();
        var context = new SecurityBenchmarkContext(java, directory, rounds, phases.get(), budget, this::println);
        println(environment().text());
        for (Part part : EnumSet.copyOf(parts)) {
            println(part.name());
            switch (part) {
                case COST -> SecurityOverheadBenchmark.measure(context);
                case BUDGET -> IsolationBenchmark.measureRateLimits(context);
                case LIMITS -> IsolationBenchmark.measureConnectionLimits(context);
            }
        }
        if (keep) {
            println("kept: " + directory);
        } else {
            DirectoryDeleter.delete(directory);
        }
        return 0;
    }
}
