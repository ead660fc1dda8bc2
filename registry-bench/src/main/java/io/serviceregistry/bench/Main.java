package io.serviceregistry.bench;

import io.serviceregistry.bench.benchmark.compare.CompareCommand;
import io.serviceregistry.bench.benchmark.compat.CompatBenchmarkCommand;
import io.serviceregistry.bench.benchmark.dns.DnsBenchmarkCommand;
import io.serviceregistry.bench.benchmark.federation.FederationBenchmarkCommand;
import io.serviceregistry.bench.benchmark.fleet.FleetCommand;
import io.serviceregistry.bench.benchmark.growth.GrowthBenchmarkCommand;
import io.serviceregistry.bench.benchmark.health.HealthCheckBenchmarkCommand;
import io.serviceregistry.bench.benchmark.heartbeat.HeartbeatBenchmarkCommand;
import io.serviceregistry.bench.benchmark.load.LoadCommand;
import io.serviceregistry.bench.benchmark.profile.ProfileCommand;
import io.serviceregistry.bench.benchmark.replica.ReplicaBenchmarkCommand;
import io.serviceregistry.bench.benchmark.scaling.ScalingBenchmarkCommand;
import io.serviceregistry.bench.benchmark.security.SecurityBenchmarkCommand;
import io.serviceregistry.bench.benchmark.size.SizeBenchmarkCommand;
import io.serviceregistry.bench.benchmark.visibility.KubernetesBenchmarkCommand;
import io.serviceregistry.bench.benchmark.visibility.VisibilityCommand;
import io.serviceregistry.bench.benchmark.watch.WatchBenchmarkCommand;
import io.serviceregistry.bench.benchmark.watch.XdsBenchmarkCommand;
import io.serviceregistry.bench.robustness.checker.CheckHistoryCommand;
import io.serviceregistry.bench.robustness.scenario.FaultsCommand;
import io.serviceregistry.bench.soak.SoakCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of {@code registry-bench}, with one subcommand for each kind of benchmark or test run. */
@Command(
        name = "registry-bench",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            LoadCommand.class,
            CompareCommand.class,
            FleetCommand.class,
            ReplicaBenchmarkCommand.class,
            ProfileCommand.class,
            FaultsCommand.class,
            SoakCommand.class,
            WatchBenchmarkCommand.class,
            XdsBenchmarkCommand.class,
            VisibilityCommand.class,
            KubernetesBenchmarkCommand.class,
            FederationBenchmarkCommand.class,
            SizeBenchmarkCommand.class,
            HealthCheckBenchmarkCommand.class,
            HeartbeatBenchmarkCommand.class,
            SecurityBenchmarkCommand.class,
            CompatBenchmarkCommand.class,
            DnsBenchmarkCommand.class,
            GrowthBenchmarkCommand.class,
            ScalingBenchmarkCommand.class,
            CheckHistoryCommand.class
        },
        description = "Runs benchmarks and fault injection tests on clusters that it starts on this machine.")
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new Main())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }
}
