package io.serviceregistry.bench;

import io.serviceregistry.bench.check.CheckCommand;
import io.serviceregistry.bench.dns.DnsCommand;
import io.serviceregistry.bench.doors.DoorsCommand;
import io.serviceregistry.bench.fault.FaultsCommand;
import io.serviceregistry.bench.health.ChecksCommand;
import io.serviceregistry.bench.load.LoadCommand;
import io.serviceregistry.bench.peer.CompareCommand;
import io.serviceregistry.bench.profile.ProfileCommand;
import io.serviceregistry.bench.security.SecurityCommand;
import io.serviceregistry.bench.size.SizeCommand;
import io.serviceregistry.bench.visibility.VisibleCommand;
import io.serviceregistry.bench.watch.WatchCommand;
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
            ProfileCommand.class,
            FaultsCommand.class,
            WatchCommand.class,
            VisibleCommand.class,
            SizeCommand.class,
            ChecksCommand.class,
            SecurityCommand.class,
            DoorsCommand.class,
            DnsCommand.class,
            CheckCommand.class
        },
        description = "Runs benchmarks and fault injection tests on clusters that it starts on this machine.")
public final class Main {
    private Main() {}

    /** Runs a subcommand and exits with its exit code. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new Main())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }
}
