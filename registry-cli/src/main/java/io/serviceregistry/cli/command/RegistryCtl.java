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
import io.serviceregistry.cli.command.catalog.DeleteNamespaceCommand;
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
import io.serviceregistry.cli.command.cluster.TopCommand;
import io.serviceregistry.cli.command.cluster.TransferLeadershipCommand;
import io.serviceregistry.cli.command.cluster.UpgradeCliCommand;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.FileArgument;
import io.serviceregistry.cli.command.common.GlobalOptions;
import io.serviceregistry.cli.command.common.ProcessContext;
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
import io.serviceregistry.cli.outcome.CliExitCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ScopeType;

/** The root command of {@code registryctl}. Registers the subcommands. */
@Command(
        name = "registryctl",
        scope = ScopeType.INHERIT,
        mixinStandardHelpOptions = true,
        versionProvider = RegistryCtl.Version.class,
        sortOptions = false,
        description = "Command-line client for the service registry. Also runs a local cluster.",
        exitCodeListHeading = "%nExit codes:%n")
public final class RegistryCtl extends CommandGroup {
    @Mixin
    private GlobalOptions options = new GlobalOptions();

    private RegistryCtl() {}

    /**
     * Returns the command line, ready to execute {@code args}. Only the subcommand named in {@code args} is constructed, because picocli
     * takes longer to inspect all commands than most of them take to run. If {@code args} is empty, all subcommands are constructed and any
     * arguments can be executed.
     */
    public static CommandLine commandLine(ProcessContext context, String... args) {
        RegistryCtl root = new RegistryCtl();
        CliInvocationContext session = new CliInvocationContext(root.options, context);
        CommandLine program = new CommandLine(root).setHelpFactory(new HelpFactory());
        program.getCommandSpec().usageMessage().exitCodeList(CliExitCode.meanings());
        LazySubcommand.addNeeded(subcommands(), program, List.of(args), session);
        CommandExecution execution = new CommandExecution(session);
        program.registerConverter(Duration.class, new DurationConverter())
                .registerConverter(Path.class, new FileArgument())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false) // a tag or an argument of a COMMAND may start with @
                .setExecutionStrategy(execution)
                .setParameterExceptionHandler(execution)
                .setExecutionExceptionHandler(execution);
        return program;
    }

    /** Returns all subcommands. Each also needs a {@link HelpTopic} and {@link HelpExamples}. */
    private static List<LazySubcommand> subcommands() {
        return List.of(
                command(
                        "cluster",
                        ClusterCommand.class,
                        ClusterUpCommand.class,
                        ClusterInitCommand.class,
                        ClusterBootstrapCommand.class,
                        ClusterStatusCommand.class,
                        RollingRestartCommand.class,
                        ChangeClusterPortsCommand.class,
                        ClusterDownCommand.class,
                        LocalNodeControlCommand.Kill.class,
                        LocalNodeControlCommand.Pause.class,
                        LocalNodeControlCommand.Resume.class,
                        LocalNodeControlCommand.Start.class),
                command("register", RegisterCliCommand.class),
                command("renew", RenewCliCommand.class),
                command("update", UpdateCliCommand.class),
                command("deregister", DeregisterCliCommand.class),
                command("apply", ApplyCliCommand.class),
                command("export", ExportCliCommand.class),
                command("agent", AgentCommand.class),
                command("kubernetes", KubernetesCliCommand.class),
                command("discover", DiscoverCliCommand.class),
                command("watch", WatchCliCommand.class),
                command("consumers", ConsumersCliCommand.class),
                command("template", TemplateCliCommand.class),
                command("xds", XdsCommand.class, XdsBootstrapCommand.class),
                command("services", ListServicesCliCommand.class),
                command("namespaces", ListNamespacesCliCommand.class, DeleteNamespaceCommand.class),
                command("instance", ShowInstanceCliCommand.class),
                command("lock", LockCliCommand.class),
                command("locks", ListLocksCliCommand.class),
                command(
                        "session",
                        SessionCliCommand.class,
                        SessionCliCommand.ListAll.class,
                        SessionCliCommand.Close.class),
                command(
                        "kv",
                        KeyValueCliCommand.class,
                        KeyValueCliCommand.Get.class,
                        KeyValueCliCommand.Put.class,
                        KeyValueCliCommand.Delete.class,
                        KeyValueCliCommand.ListAll.class,
                        KeyValueCliCommand.Watch.class,
                        KeyValueCliCommand.Export.class,
                        ImportKeysCommand.class),
                command("status", NodeStatusCommand.class),
                command(
                        "override",
                        StatusOverrideCliCommand.class,
                        StatusOverrideCliCommand.Set.class,
                        StatusOverrideCliCommand.Clear.class,
                        StatusOverrideCliCommand.ListAll.class),
                command("drain", DrainCliCommand.class),
                command("undrain", DrainCliCommand.Undrain.class),
                command(
                        "weight",
                        WeightCliCommand.class,
                        WeightCliCommand.SetWeight.class,
                        WeightCliCommand.Clear.class,
                        WeightCliCommand.Show.class,
                        WeightCliCommand.ListAll.class),
                command(
                        "quota",
                        QuotaCliCommand.class,
                        QuotaCliCommand.SetQuota.class,
                        QuotaCliCommand.Clear.class,
                        QuotaCliCommand.ListAll.class),
                command("losses", LossesCliCommand.class),
                command(
                        "hold",
                        SelfPreservationCliCommand.class,
                        SelfPreservationCliCommand.ListAll.class,
                        SelfPreservationCliCommand.Extend.class,
                        SelfPreservationCliCommand.Release.class),
                command(
                        "members",
                        MembersCliCommand.class,
                        MembersCliCommand.ListAll.class,
                        MembersCliCommand.Add.class,
                        MembersCliCommand.Replace.class,
                        MembersCliCommand.Remove.class),
                command(
                        "federation",
                        FederationCliCommand.class,
                        FederationInviteCommand.class,
                        FederationConnectCommand.class,
                        FederationDisconnectCommand.class,
                        FederationStatusCommand.class),
                command(
                        "backup",
                        BackupCliCommand.class,
                        BackupCliCommand.Save.class,
                        BackupCliCommand.Verify.class,
                        BackupCliCommand.Inspect.class,
                        ImportBackupCommand.class,
                        BackupCliCommand.Salvage.class,
                        BackupCliCommand.Recover.class,
                        ResumeLocksCommand.class,
                        BackupCliCommand.Restore.class),
                command(
                        "certs",
                        CertsCommand.class,
                        CertsCommand.Init.class,
                        CertsCommand.Add.class,
                        CertsCommand.ForReplicas.class,
                        CertsCommand.Client.class,
                        CertsCommand.RenewAll.class,
                        CertsCommand.RotateCa.class),
                command(
                        "token",
                        TokenCliCommand.class,
                        TokenCliCommand.New.class,
                        TokenCliCommand.Create.class,
                        TokenCliCommand.Rotate.class,
                        TokenCliCommand.ListAll.class,
                        TokenCliCommand.Revoke.class),
                command(
                        "grant",
                        GrantCliCommand.class,
                        GrantCliCommand.Set.class,
                        GrantCliCommand.ListAll.class,
                        GrantCliCommand.Revoke.class),
                command(
                        "access",
                        AccessControlCliCommand.class,
                        AccessControlCliCommand.Check.class,
                        AccessControlCliCommand.Close.class,
                        AccessControlCliCommand.Open.class),
                command("login", LoginCommand.class),
                command("logout", LogoutCommand.class),
                command("whoami", WhoAmICommand.class),
                command("history", HistoryCliCommand.class),
                command("top", TopCommand.class),
                command("debug", DebugCommand.class),
                command("transfer-leadership", TransferLeadershipCommand.class),
                command("upgrade", UpgradeCliCommand.class, UpgradeCliCommand.Finalize.class),
                command("chaos", ChaosCommand.class),
                command("version", VersionCliCommand.class),
                command("completion", ShellCompletionCommand.class),
                command("help", HelpCommand.class));
    }

    private static LazySubcommand command(String name, Class<?> type, Class<?>... children) {
        return new LazySubcommand(name, type, List.of(children));
    }

    /** Provides the output of {@code --version}. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {VersionCliCommand.line()};
        }
    }
}
