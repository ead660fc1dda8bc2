package io.serviceregistry.cli.command;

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
    private static final char UNREADABLE = '\uFFFD';

    @Mixin
    private GlobalOptions options = new GlobalOptions();

    private RegistryCtl() {}

    /**
     * Returns the command line, ready to execute {@code args}. Only the subcommand named in {@code args} is registered, because picocli
     * takes longer to inspect all commands than most of them take to run. If {@code args} is empty, all subcommands are registered and any
     * arguments can be executed.
     */
    public static CommandLine commandLine(Surroundings surroundings, String... args) {
        RegistryCtl root = new RegistryCtl();
        Session session = new Session(root.options, surroundings);
        CommandLine program = new CommandLine(root);
        Subcommand.neededFor(args, program, subcommands(session)).forEach(command -> command.addTo(program));
        program.registerConverter(Duration.class, new DurationConverter())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false) // a tag or an argument of a COMMAND may start with @
                .setExecutionStrategy(RegistryCtl::runReadable)
                .setParameterExceptionHandler(
                        (thrown, given) -> session.fail(WrongCommandLine.report(thrown), thrown, wantsJson(given)))
                .setExecutionExceptionHandler((thrown, commandLine, parsed) ->
                        session.fail(ErrorReport.of(thrown), thrown, session.isJson()));
        Examples.addTo(program);
        return program;
    }

    /** Returns all subcommands in the order in which {@code --help} lists them. */
    private static List<Subcommand> subcommands(Session session) {
        return List.of(
                new Subcommand(
                        new ClusterCommand(),
                        new ClusterUp(session),
                        new ClusterStatus(session),
                        new ClusterRollingRestart(session),
                        new ClusterMove(session),
                        new ClusterDown(session),
                        new ClusterNodeCommand.Kill(session),
                        new ClusterNodeCommand.Pause(session),
                        new ClusterNodeCommand.Resume(session),
                        new ClusterNodeCommand.Start(session)),
                new Subcommand(new Register(session)),
                new Subcommand(new Renew(session)),
                new Subcommand(new Update(session)),
                new Subcommand(new Deregister(session)),
                new Subcommand(new AgentCommand(session)),
                new Subcommand(new Discover(session)),
                new Subcommand(new Watch(session)),
                new Subcommand(new TemplateCommand(session)),
                new Subcommand(new Services(session)),
                new Subcommand(new Namespaces(session)),
                new Subcommand(new ShowInstance(session)),
                new Subcommand(new NodeStatuses(session)),
                new Subcommand(
                        new OverrideCommand(),
                        new OverrideCommand.Set(session),
                        new OverrideCommand.Clear(session),
                        new OverrideCommand.ListAll(session)),
                new Subcommand(new Drain(session)),
                new Subcommand(new Drain.Undo(session)),
                new Subcommand(new HoldCommand(), new HoldCommand.Release(session)),
                new Subcommand(
                        new MembersCommand(),
                        new MembersCommand.ListAll(session),
                        new MembersCommand.Add(session),
                        new MembersCommand.Replace(session),
                        new MembersCommand.Remove(session)),
                new Subcommand(
                        new BackupCommand(),
                        new BackupCommand.Save(session),
                        new BackupCommand.Verify(session),
                        new BackupCommand.Inspect(session),
                        new BackupCommand.Salvage(session),
                        new BackupCommand.Recover(session),
                        new BackupCommand.Restore(session)),
                new Subcommand(
                        new CertsCommand(),
                        new CertsCommand.Init(session),
                        new CertsCommand.Add(session),
                        new CertsCommand.Client(session),
                        new CertsCommand.RenewAll(session)),
                new Subcommand(
                        new TokenCommand(),
                        new TokenCommand.New(session),
                        new TokenCommand.Create(session),
                        new TokenCommand.ListAll(session),
                        new TokenCommand.Revoke(session)),
                new Subcommand(
                        new GrantCommand(),
                        new GrantCommand.Set(session),
                        new GrantCommand.ListAll(session),
                        new GrantCommand.Revoke(session)),
                new Subcommand(
                        new AccessCommand(),
                        new AccessCommand.Check(session),
                        new AccessCommand.Close(session),
                        new AccessCommand.Open(session)),
                new Subcommand(new WhoAmI(session)),
                new Subcommand(new History(session)),
                new Subcommand(new TransferLeadership(session)),
                new Subcommand(new Chaos(session)),
                new Subcommand(new Completion(session)),
                new Subcommand(new Help()));
    }

    /**
     * Runs the command unless an argument contains U+FFFD, the JVM's substitute for invalid UTF-8, which must not end up in the registry or
     * in a file name.
     */
    private static int runReadable(ParseResult parsed) {
        for (String argument : parsed.originalArgs()) {
            if (argument.indexOf(UNREADABLE) >= 0) {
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
