package io.serviceregistry.bench;

import io.serviceregistry.bench.benchmark.compare.CompareCommand;
import io.serviceregistry.bench.benchmark.features.FeaturesCommand;
import io.serviceregistry.bench.benchmark.federation.FederationBenchmarkCommand;
import io.serviceregistry.bench.benchmark.fleet.FleetCommand;
import io.serviceregistry.bench.benchmark.health.HealthCheckBenchmarkCommand;
import io.serviceregistry.bench.benchmark.heartbeat.HeartbeatBenchmarkCommand;
import io.serviceregistry.bench.benchmark.load.LoadCommand;
import io.serviceregistry.bench.benchmark.replica.ReplicaBenchmarkCommand;
import io.serviceregistry.bench.benchmark.size.SizeBenchmarkCommand;
import io.serviceregistry.bench.benchmark.visibility.KubernetesBenchmarkCommand;
import io.serviceregistry.bench.benchmark.visibility.VisibilityCommand;
import io.serviceregistry.bench.benchmark.watch.WatchBenchmarkCommand;
import io.serviceregistry.bench.benchmark.watch.XdsBenchmarkCommand;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of {@code registry-bench}, with one subcommand for each kind of benchmark. */
@Command(
        name = "registry-bench",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            LoadCommand.class,
            CompareCommand.class,
            FleetCommand.class,
            ReplicaBenchmarkCommand.class,
            WatchBenchmarkCommand.class,
            XdsBenchmarkCommand.class,
            VisibilityCommand.class,
            KubernetesBenchmarkCommand.class,
            FederationBenchmarkCommand.class,
            SizeBenchmarkCommand.class,
            HealthCheckBenchmarkCommand.class,
            HeartbeatBenchmarkCommand.class,
            FeaturesCommand.class
        },
        description = "Runs benchmarks on clusters that it starts on this machine.",
        footer = "The commands faults, check and soak run the fault tests. Each has its own --help.")
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        run(new Main(), args);
    }

    /** Runs a command with subcommands, and exits. */
    public static void run(Object command, String[] args) {
        System.exit(new CommandLine(command)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .registerConverter(Path.class, Main::path)
                .execute(args));
    }

    private static Path path(String name) {
        if (name.equals("-")) {
            throw new CommandLine.TypeConversionException("- (expected: a path, not standard input or output)");
        }
        return Path.of(name);
    }
}
