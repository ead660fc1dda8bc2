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

/** {@code registryctl} itself: its commands, and what becomes of their errors. */
@Command(
        name = "registryctl",
        scope = ScopeType.INHERIT,
        mixinStandardHelpOptions = true,
        versionProvider = RegistryCtl.Version.class,
        sortOptions = false,
        description = "Talk to a service registry, and run one on this machine.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:did not work out",
            "2:the command line is wrong, or the registry refuses a value",
            "3:not found",
            "4:unavailable; nothing was applied",
            "5:indeterminate: it may have been applied",
            "6:fenced: a newer registration holds the instance",
            "7:refused: no valid token, or a missing right"
        })
public final class RegistryCtl extends CommandGroup {
    private static final char UNREADABLE = '\uFFFD';

    @Mixin
    private GlobalOptions options = new GlobalOptions();

    private RegistryCtl() {}

    /** The whole program, ready to take a command line. */
    public static CommandLine commandLine(Surroundings surroundings) {
        RegistryCtl root = new RegistryCtl();
        Session session = new Session(root.options, surroundings);
        CommandLine cluster = new CommandLine(new ClusterCommand())
                .addSubcommand(new ClusterUp(session))
                .addSubcommand(new ClusterStatus(session))
                .addSubcommand(new ClusterRollingRestart(session))
                .addSubcommand(new ClusterMove(session))
                .addSubcommand(new ClusterDown(session))
                .addSubcommand(new ClusterNodeCommand.Kill(session))
                .addSubcommand(new ClusterNodeCommand.Pause(session))
                .addSubcommand(new ClusterNodeCommand.Resume(session))
                .addSubcommand(new ClusterNodeCommand.Start(session));
        CommandLine program = new CommandLine(root)
                .addSubcommand(cluster)
                .addSubcommand(new Register(session))
                .addSubcommand(new Renew(session))
                .addSubcommand(new Update(session))
                .addSubcommand(new Deregister(session))
                .addSubcommand(new AgentCommand(session))
                .addSubcommand(new Discover(session))
                .addSubcommand(new Watch(session))
                .addSubcommand(new TemplateCommand(session))
                .addSubcommand(new Services(session))
                .addSubcommand(new Namespaces(session))
                .addSubcommand(new ShowInstance(session))
                .addSubcommand(new NodeStatuses(session))
                .addSubcommand(new CommandLine(new OverrideCommand())
                        .addSubcommand(new OverrideCommand.Set(session))
                        .addSubcommand(new OverrideCommand.Clear(session))
                        .addSubcommand(new OverrideCommand.ListAll(session)))
                .addSubcommand(new Drain(session))
                .addSubcommand(new Drain.Undo(session))
                .addSubcommand(new CommandLine(new HoldCommand()).addSubcommand(new HoldCommand.Release(session)))
                .addSubcommand(new CommandLine(new MembersCommand())
                        .addSubcommand(new MembersCommand.ListAll(session))
                        .addSubcommand(new MembersCommand.Add(session))
                        .addSubcommand(new MembersCommand.Replace(session))
                        .addSubcommand(new MembersCommand.Remove(session)))
                .addSubcommand(new CommandLine(new BackupCommand())
                        .addSubcommand(new BackupCommand.Save(session))
                        .addSubcommand(new BackupCommand.Verify(session))
                        .addSubcommand(new BackupCommand.Inspect(session))
                        .addSubcommand(new BackupCommand.Salvage(session))
                        .addSubcommand(new BackupCommand.Recover(session))
                        .addSubcommand(new BackupCommand.Restore(session)))
                .addSubcommand(new CommandLine(new CertsCommand())
                        .addSubcommand(new CertsCommand.Init(session))
                        .addSubcommand(new CertsCommand.Add(session))
                        .addSubcommand(new CertsCommand.Client(session))
                        .addSubcommand(new CertsCommand.RenewAll(session)))
                .addSubcommand(new CommandLine(new TokenCommand())
                        .addSubcommand(new TokenCommand.New(session))
                        .addSubcommand(new TokenCommand.Create(session))
                        .addSubcommand(new TokenCommand.ListAll(session))
                        .addSubcommand(new TokenCommand.Revoke(session)))
                .addSubcommand(new CommandLine(new GrantCommand())
                        .addSubcommand(new GrantCommand.Set(session))
                        .addSubcommand(new GrantCommand.ListAll(session))
                        .addSubcommand(new GrantCommand.Revoke(session)))
                .addSubcommand(new CommandLine(new AccessCommand())
                        .addSubcommand(new AccessCommand.Check(session))
                        .addSubcommand(new AccessCommand.Close(session))
                        .addSubcommand(new AccessCommand.Open(session)))
                .addSubcommand(new WhoAmI(session))
                .addSubcommand(new History(session))
                .addSubcommand(new TransferLeadership(session))
                .addSubcommand(new Chaos(session))
                .addSubcommand(new Completion(session))
                .addSubcommand(new Help())
                .registerConverter(Duration.class, new DurationConverter())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false) // a tag or an argument of a COMMAND may begin with @
                .setExecutionStrategy(RegistryCtl::runReadable)
                .setParameterExceptionHandler(
                        (thrown, args) -> session.fail(WrongCommandLine.report(thrown), thrown, wantsJson(args)))
                .setExecutionExceptionHandler((thrown, commandLine, parsed) ->
                        session.fail(ErrorReport.of(thrown), thrown, session.isJson()));
        Examples.addTo(program);
        return program;
    }

    /** What Java could not read as UTF-8 has a mark in its place: nobody wants that in the registry or as the name of a file. */
    private static int runReadable(ParseResult parsed) {
        for (String argument : parsed.originalArgs()) {
            if (argument.indexOf(UNREADABLE) >= 0) {
                throw new ParameterException(
                        parsed.asCommandLineList().get(0),
                        "'" + argument + "' is not UTF-8, or there is no locale C.UTF-8");
            }
        }
        return new RunLast().execute(parsed);
    }

    /** Options are not there yet when parsing them fails. */
    private static boolean wantsJson(String[] args) {
        List<String> given = Arrays.asList(args);
        int end = given.contains("--") ? given.indexOf("--") : given.size();
        String joined = String.join(" ", given.subList(0, end)).toLowerCase(Locale.ROOT);
        return (' ' + joined + ' ').matches(".* (-o ?=?|--output[ =])json .*");
    }

    /** The version that the jar was built as. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            String version = RegistryCtl.class.getPackage().getImplementationVersion();
            return new String[] {"registryctl " + (version == null ? "(not packaged)" : version)};
        }
    }
}
