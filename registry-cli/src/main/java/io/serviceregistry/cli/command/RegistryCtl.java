package io.serviceregistry.cli.command;

import io.serviceregistry.cli.command.access.AccessCommand;
import io.serviceregistry.cli.command.access.CertsCommand;
import io.serviceregistry.cli.command.access.GrantCommand;
import io.serviceregistry.cli.command.access.TokenCommand;
import io.serviceregistry.cli.command.access.WhoAmICommand;
import io.serviceregistry.cli.command.agent.AgentCommand;
import io.serviceregistry.cli.command.agent.TemplateCommand;
import io.serviceregistry.cli.command.backup.BackupCommand;
import io.serviceregistry.cli.command.catalog.DeregisterCommand;
import io.serviceregistry.cli.command.catalog.DiscoverCommand;
import io.serviceregistry.cli.command.catalog.DrainCommand;
import io.serviceregistry.cli.command.catalog.HistoryCommand;
import io.serviceregistry.cli.command.catalog.HoldCommand;
import io.serviceregistry.cli.command.catalog.InstanceCommand;
import io.serviceregistry.cli.command.catalog.NamespacesCommand;
import io.serviceregistry.cli.command.catalog.OverrideCommand;
import io.serviceregistry.cli.command.catalog.RegisterCommand;
import io.serviceregistry.cli.command.catalog.RenewCommand;
import io.serviceregistry.cli.command.catalog.ServicesCommand;
import io.serviceregistry.cli.command.catalog.UpdateCommand;
import io.serviceregistry.cli.command.catalog.WatchCommand;
import io.serviceregistry.cli.command.cluster.ChaosCommand;
import io.serviceregistry.cli.command.cluster.ClusterCommand;
import io.serviceregistry.cli.command.cluster.ClusterDownCommand;
import io.serviceregistry.cli.command.cluster.ClusterMoveCommand;
import io.serviceregistry.cli.command.cluster.ClusterNodeCommand;
import io.serviceregistry.cli.command.cluster.ClusterStatusCommand;
import io.serviceregistry.cli.command.cluster.ClusterUpCommand;
import io.serviceregistry.cli.command.cluster.MembersCommand;
import io.serviceregistry.cli.command.cluster.NodeStatusCommand;
import io.serviceregistry.cli.command.cluster.RollingRestartCommand;
import io.serviceregistry.cli.command.cluster.TransferLeadershipCommand;
import io.serviceregistry.cli.command.common.CliSession;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.GlobalOptions;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.command.common.UsageErrors;
import io.serviceregistry.cli.command.option.DurationConverter;
import io.serviceregistry.cli.outcome.ErrorReport;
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
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:general failure",
            "2:invalid command line, or a value that the registry rejects",
            "3:not found",
            "4:unavailable; the change was not applied",
            "5:outcome unknown; the change may have been applied",
            "6:fenced; a newer registration has replaced the lease",
            "7:access denied; no valid token, or a missing permission"
        })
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
        CliSession session = new CliSession(root.options, context);
        CommandLine program = new CommandLine(root);
        LazySubcommand.neededFor(args, program, subcommands()).forEach(command -> command.addTo(program, session));
        program.registerConverter(Duration.class, new DurationConverter())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false) // a tag or an argument of a COMMAND may start with @
                .setExecutionStrategy(RegistryCtl::runIfValidUtf8)
                .setParameterExceptionHandler(
                        (thrown, given) -> session.fail(UsageErrors.report(thrown), thrown, wantsJson(given)))
                .setExecutionExceptionHandler((thrown, commandLine, parsed) ->
                        session.fail(ErrorReport.of(thrown), thrown, session.isJson()));
        HelpExamples.addTo(program);
        return program;
    }

    /** Returns all subcommands in the order in which {@code --help} lists them. */
    private static List<LazySubcommand> subcommands() {
        return List.of(
                new LazySubcommand(
                        new ClusterCommand(),
                        new ClusterUpCommand(),
                        new ClusterStatusCommand(),
                        new RollingRestartCommand(),
                        new ClusterMoveCommand(),
                        new ClusterDownCommand(),
                        new ClusterNodeCommand.Kill(),
                        new ClusterNodeCommand.Pause(),
                        new ClusterNodeCommand.Resume(),
                        new ClusterNodeCommand.Start()),
                new LazySubcommand(new RegisterCommand()),
                new LazySubcommand(new RenewCommand()),
                new LazySubcommand(new UpdateCommand()),
                new LazySubcommand(new DeregisterCommand()),
                new LazySubcommand(new AgentCommand()),
                new LazySubcommand(new DiscoverCommand()),
                new LazySubcommand(new WatchCommand()),
                new LazySubcommand(new TemplateCommand()),
                new LazySubcommand(new ServicesCommand()),
                new LazySubcommand(new NamespacesCommand()),
                new LazySubcommand(new InstanceCommand()),
                new LazySubcommand(new NodeStatusCommand()),
                new LazySubcommand(
                        new OverrideCommand(),
                        new OverrideCommand.Set(),
                        new OverrideCommand.Clear(),
                        new OverrideCommand.ListAll()),
                new LazySubcommand(new DrainCommand()),
                new LazySubcommand(new DrainCommand.Undrain()),
                new LazySubcommand(new HoldCommand(), new HoldCommand.Release()),
                new LazySubcommand(
                        new MembersCommand(),
                        new MembersCommand.ListAll(),
                        new MembersCommand.Add(),
                        new MembersCommand.Replace(),
                        new MembersCommand.Remove()),
                new LazySubcommand(
                        new BackupCommand(),
                        new BackupCommand.Save(),
                        new BackupCommand.Verify(),
                        new BackupCommand.Inspect(),
                        new BackupCommand.Salvage(),
                        new BackupCommand.Recover(),
                        new BackupCommand.Restore()),
                new LazySubcommand(
                        new CertsCommand(),
                        new CertsCommand.Init(),
                        new CertsCommand.Add(),
                        new CertsCommand.Client(),
                        new CertsCommand.RenewAll()),
                new LazySubcommand(
                        new TokenCommand(),
                        new TokenCommand.New(),
                        new TokenCommand.Create(),
                        new TokenCommand.ListAll(),
                        new TokenCommand.Revoke()),
                new LazySubcommand(
                        new GrantCommand(),
                        new GrantCommand.Set(),
                        new GrantCommand.ListAll(),
                        new GrantCommand.Revoke()),
                new LazySubcommand(
                        new AccessCommand(),
                        new AccessCommand.Check(),
                        new AccessCommand.Close(),
                        new AccessCommand.Open()),
                new LazySubcommand(new WhoAmICommand()),
                new LazySubcommand(new HistoryCommand()),
                new LazySubcommand(new TransferLeadershipCommand()),
                new LazySubcommand(new ChaosCommand()),
                new LazySubcommand(new CompletionCommand()),
                new LazySubcommand(new HelpCommand()));
    }

    /**
     * Runs the command unless an argument contains U+FFFD, the JVM's substitute for invalid UTF-8, which must not end up in the registry or
     * in a file name.
     */
    private static int runIfValidUtf8(ParseResult parsed) {
        for (String argument : parsed.originalArgs()) {
            if (argument.indexOf(REPLACEMENT_CHARACTER) >= 0) {
                throw new ParameterException(
                        parsed.asCommandLineList().get(0),
                        "'" + argument + "' is not UTF-8, or the locale C.UTF-8 is not installed");
            }
        }
        return new RunLast().execute(parsed);
    }

    /** Returns whether the raw arguments request JSON output. Used if parsing fails, when the parsed options are not available. */
    private static boolean wantsJson(String[] args) {
        List<String> given = Arrays.asList(args);
        int end = given.contains("--") ? given.indexOf("--") : given.size();
        String joined = String.join(" ", given.subList(0, end)).toLowerCase(Locale.ROOT);
        return (' ' + joined + ' ').matches(".* (-o ?=?|--output[ =])json .*");
    }

    /** Provides the version from the jar's manifest. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            String version = RegistryCtl.class.getPackage().getImplementationVersion();
            return new String[] {"registryctl " + (version == null ? "(not packaged)" : version)};
        }
    }
}
