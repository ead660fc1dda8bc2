package io.serviceregistry.cli.command;

import io.serviceregistry.cli.command.access.AccessControlCliCommand;
import io.serviceregistry.cli.command.access.CertsCommand;
import io.serviceregistry.cli.command.access.GrantCliCommand;
import io.serviceregistry.cli.command.access.LoginCommand;
import io.serviceregistry.cli.command.access.LogoutCommand;
import io.serviceregistry.cli.command.access.TokenCliCommand;
import io.serviceregistry.cli.command.access.WhoAmICommand;
import io.serviceregistry.cli.command.agent.AgentCommand;
import io.serviceregistry.cli.command.agent.TemplateCliCommand;
import io.serviceregistry.cli.command.apply.ApplyCliCommand;
import io.serviceregistry.cli.command.apply.ExportCliCommand;
import io.serviceregistry.cli.command.backup.BackupCliCommand;
import io.serviceregistry.cli.command.backup.ImportBackupCommand;
import io.serviceregistry.cli.command.backup.ResumeLocksCommand;
import io.serviceregistry.cli.command.catalog.ConsumersCliCommand;
import io.serviceregistry.cli.command.catalog.DeregisterCliCommand;
import io.serviceregistry.cli.command.catalog.DiscoverCliCommand;
import io.serviceregistry.cli.command.catalog.DrainCliCommand;
import io.serviceregistry.cli.command.catalog.HistoryCliCommand;
import io.serviceregistry.cli.command.catalog.ListNamespacesCliCommand;
import io.serviceregistry.cli.command.catalog.ListServicesCliCommand;
import io.serviceregistry.cli.command.catalog.LossesCliCommand;
import io.serviceregistry.cli.command.catalog.QuotaCliCommand;
import io.serviceregistry.cli.command.catalog.RegisterCliCommand;
import io.serviceregistry.cli.command.catalog.RenewCliCommand;
import io.serviceregistry.cli.command.catalog.SelfPreservationCliCommand;
import io.serviceregistry.cli.command.catalog.ShowInstanceCliCommand;
import io.serviceregistry.cli.command.catalog.StatusOverrideCliCommand;
import io.serviceregistry.cli.command.catalog.UpdateCliCommand;
import io.serviceregistry.cli.command.catalog.WatchCliCommand;
import io.serviceregistry.cli.command.catalog.WeightCliCommand;
import io.serviceregistry.cli.command.cluster.ChangeClusterPortsCommand;
import io.serviceregistry.cli.command.cluster.ChaosCommand;
import io.serviceregistry.cli.command.cluster.ClusterBootstrapCommand;
import io.serviceregistry.cli.command.cluster.ClusterCommand;
import io.serviceregistry.cli.command.cluster.ClusterDownCommand;
import io.serviceregistry.cli.command.cluster.ClusterInitCommand;
import io.serviceregistry.cli.command.cluster.ClusterStatusCommand;
import io.serviceregistry.cli.command.cluster.ClusterUpCommand;
import io.serviceregistry.cli.command.cluster.DebugCommand;
import io.serviceregistry.cli.command.cluster.LocalNodeControlCommand;
import io.serviceregistry.cli.command.cluster.MembersCliCommand;
import io.serviceregistry.cli.command.cluster.NodeStatusCommand;
import io.serviceregistry.cli.command.cluster.RollingRestartCommand;
import io.serviceregistry.cli.command.cluster.TransferLeadershipCommand;
import io.serviceregistry.cli.command.cluster.UpgradeCliCommand;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.GlobalOptions;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.command.common.UsageErrors;
import io.serviceregistry.cli.command.federation.FederationCliCommand;
import io.serviceregistry.cli.command.federation.FederationConnectCommand;
import io.serviceregistry.cli.command.federation.FederationDisconnectCommand;
import io.serviceregistry.cli.command.federation.FederationInviteCommand;
import io.serviceregistry.cli.command.federation.FederationStatusCommand;
import io.serviceregistry.cli.command.kubernetes.KubernetesCliCommand;
import io.serviceregistry.cli.command.kv.ImportKeysCommand;
import io.serviceregistry.cli.command.kv.KeyValueCliCommand;
import io.serviceregistry.cli.command.lock.ListLocksCliCommand;
import io.serviceregistry.cli.command.lock.LockCliCommand;
import io.serviceregistry.cli.command.lock.SessionCliCommand;
import io.serviceregistry.cli.command.option.DurationConverter;
import io.serviceregistry.cli.command.xds.XdsBootstrapCommand;
import io.serviceregistry.cli.command.xds.XdsCommand;
import io.serviceregistry.cli.outcome.CliErrorReport;
import io.serviceregistry.cli.outcome.CliExitCode;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.ScopeType;

/** The root command of {@code registryctl}. Registers the subcommands and turns their exceptions into messages and exit codes. */
@Command(
        name = "registryctl",
        scope = ScopeType.INHERIT,
        mixinStandardHelpOptions = true,
        versionProvider = RegistryCtl.Version.class,
        sortOptions = false,
        description = "Command-line client for the service registry. Also runs a local cluster.",
        exitCodeListHeading = "%nExit codes:%n")
public final class RegistryCtl extends CommandGroup {
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    @Mixin
    private GlobalOptions options = new GlobalOptions();

    private RegistryCtl() {}

    /**
     * Returns the command line, ready to execute {@code args}. Only the subcommand named in {@code args} is registered, because picocli
     * takes longer to inspect all commands than most of them take to run. If {@code args} is empty, all subcommands are registered and any
     * arguments can be executed.
     */
    public static CommandLine commandLine(ProcessContext context, String... args) {
        RegistryCtl root = new RegistryCtl();
        CliInvocationContext session = new CliInvocationContext(root.options, context);
        CommandLine program = new CommandLine(root).setHelpFactory(MainHelp::new);
        program.getCommandSpec().usageMessage().exitCodeList(CliExitCode.meanings());
        LazySubcommand.neededFor(args, program, subcommands()).forEach(command -> command.addTo(program, session));
        program.registerConverter(Duration.class, new DurationConverter())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false) // a tag or an argument of a COMMAND may start with @
                .setExecutionStrategy(RegistryCtl::runIfValid)
                .setParameterExceptionHandler(
                        (thrown, given) -> session.fail(UsageErrors.report(thrown), thrown, wantsJson(given)))
                .setExecutionExceptionHandler((thrown, commandLine, parsed) ->
                        session.fail(CliErrorReport.of(thrown), thrown, session.isJson()));
        return program;
    }

    /** Returns all subcommands. Each also needs a {@link HelpTopic} and {@link HelpExamples}. */
    private static List<LazySubcommand> subcommands() {
        return List.of(
                new LazySubcommand(
                        new ClusterCommand(),
                        new ClusterUpCommand(),
                        new ClusterInitCommand(),
                        new ClusterBootstrapCommand(),
                        new ClusterStatusCommand(),
                        new RollingRestartCommand(),
                        new ChangeClusterPortsCommand(),
                        new ClusterDownCommand(),
                        new LocalNodeControlCommand.Kill(),
                        new LocalNodeControlCommand.Pause(),
                        new LocalNodeControlCommand.Resume(),
                        new LocalNodeControlCommand.Start()),
                new LazySubcommand(new RegisterCliCommand()),
                new LazySubcommand(new RenewCliCommand()),
                new LazySubcommand(new UpdateCliCommand()),
                new LazySubcommand(new DeregisterCliCommand()),
                new LazySubcommand(new ApplyCliCommand()),
                new LazySubcommand(new ExportCliCommand()),
                new LazySubcommand(new AgentCommand()),
                new LazySubcommand(new KubernetesCliCommand()),
                new LazySubcommand(new DiscoverCliCommand()),
                new LazySubcommand(new WatchCliCommand()),
                new LazySubcommand(new ConsumersCliCommand()),
                new LazySubcommand(new TemplateCliCommand()),
                new LazySubcommand(new XdsCommand(), new XdsBootstrapCommand()),
                new LazySubcommand(new ListServicesCliCommand()),
                new LazySubcommand(new ListNamespacesCliCommand()),
                new LazySubcommand(new ShowInstanceCliCommand()),
                new LazySubcommand(new LockCliCommand()),
                new LazySubcommand(new ListLocksCliCommand()),
                new LazySubcommand(
                        new SessionCliCommand(), new SessionCliCommand.ListAll(), new SessionCliCommand.Close()),
                new LazySubcommand(
                        new KeyValueCliCommand(),
                        new KeyValueCliCommand.Get(),
                        new KeyValueCliCommand.Put(),
                        new KeyValueCliCommand.Delete(),
                        new KeyValueCliCommand.ListAll(),
                        new KeyValueCliCommand.Watch(),
                        new KeyValueCliCommand.Export(),
                        new ImportKeysCommand()),
                new LazySubcommand(new NodeStatusCommand()),
                new LazySubcommand(
                        new StatusOverrideCliCommand(),
                        new StatusOverrideCliCommand.Set(),
                        new StatusOverrideCliCommand.Clear(),
                        new StatusOverrideCliCommand.ListAll()),
                new LazySubcommand(new DrainCliCommand()),
                new LazySubcommand(new DrainCliCommand.Undrain()),
                new LazySubcommand(
                        new WeightCliCommand(),
                        new WeightCliCommand.SetWeight(),
                        new WeightCliCommand.Clear(),
                        new WeightCliCommand.Show(),
                        new WeightCliCommand.ListAll()),
                new LazySubcommand(
                        new QuotaCliCommand(),
                        new QuotaCliCommand.SetQuota(),
                        new QuotaCliCommand.Clear(),
                        new QuotaCliCommand.ListAll()),
                new LazySubcommand(new LossesCliCommand()),
                new LazySubcommand(
                        new SelfPreservationCliCommand(),
                        new SelfPreservationCliCommand.ListAll(),
                        new SelfPreservationCliCommand.Extend(),
                        new SelfPreservationCliCommand.Release()),
                new LazySubcommand(
                        new MembersCliCommand(),
                        new MembersCliCommand.ListAll(),
                        new MembersCliCommand.Add(),
                        new MembersCliCommand.Replace(),
                        new MembersCliCommand.Remove()),
                new LazySubcommand(
                        new FederationCliCommand(),
                        new FederationInviteCommand(),
                        new FederationConnectCommand(),
                        new FederationDisconnectCommand(),
                        new FederationStatusCommand()),
                new LazySubcommand(
                        new BackupCliCommand(),
                        new BackupCliCommand.Save(),
                        new BackupCliCommand.Verify(),
                        new BackupCliCommand.Inspect(),
                        new ImportBackupCommand(),
                        new BackupCliCommand.Salvage(),
                        new BackupCliCommand.Recover(),
                        new ResumeLocksCommand(),
                        new BackupCliCommand.Restore()),
                new LazySubcommand(
                        new CertsCommand(),
                        new CertsCommand.Init(),
                        new CertsCommand.Add(),
                        new CertsCommand.ForReplicas(),
                        new CertsCommand.Client(),
                        new CertsCommand.RenewAll(),
                        new CertsCommand.RotateCa()),
                new LazySubcommand(
                        new TokenCliCommand(),
                        new TokenCliCommand.New(),
                        new TokenCliCommand.Create(),
                        new TokenCliCommand.ListAll(),
                        new TokenCliCommand.Revoke()),
                new LazySubcommand(
                        new GrantCliCommand(),
                        new GrantCliCommand.Set(),
                        new GrantCliCommand.ListAll(),
                        new GrantCliCommand.Revoke()),
                new LazySubcommand(
                        new AccessControlCliCommand(),
                        new AccessControlCliCommand.Check(),
                        new AccessControlCliCommand.Close(),
                        new AccessControlCliCommand.Open()),
                new LazySubcommand(new LoginCommand()),
                new LazySubcommand(new LogoutCommand()),
                new LazySubcommand(new WhoAmICommand()),
                new LazySubcommand(new HistoryCliCommand()),
                new LazySubcommand(new DebugCommand()),
                new LazySubcommand(new TransferLeadershipCommand()),
                new LazySubcommand(new UpgradeCliCommand(), new UpgradeCliCommand.Finalize()),
                new LazySubcommand(new ChaosCommand()),
                new LazySubcommand(new VersionCliCommand()),
                new LazySubcommand(new ShellCompletionCommand()),
                new LazySubcommand(new HelpCommand()));
    }

    /**
     * Runs the command unless an argument contains U+FFFD, the JVM's substitute for invalid UTF-8, which must not end up in the registry or
     * in a file name, or an argument was mistaken for a request for help.
     */
    private static int runIfValid(ParseResult parsed) {
        for (String argument : parsed.originalArgs()) {
            if (argument.indexOf(REPLACEMENT_CHARACTER) >= 0) {
                throw new ParameterException(
                        parsed.asCommandLineList().get(0),
                        "'" + argument + "' is not UTF-8, or the locale C.UTF-8 is not installed");
            }
        }
        UsageErrors.rejectAccidentalHelp(parsed);
        return new RunLast().execute(parsed);
    }

    /** Returns whether the raw arguments request JSON output. Used if parsing fails, when the parsed options are not available. */
    private static boolean wantsJson(String[] args) {
        List<String> given = Arrays.asList(args);
        int end = given.contains("--") ? given.indexOf("--") : given.size();
        String joined = String.join(" ", given.subList(0, end)).toLowerCase(Locale.ROOT);
        return (' ' + joined + ' ').matches(".* (-o ?=?|--output[ =])json .*");
    }

    /** Provides the output of {@code --version}. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {VersionCliCommand.line()};
        }
    }
}
