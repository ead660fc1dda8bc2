package io.serviceregistry.cli.command.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.apply.backup.BackupResourceReader;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.FileArgument;
import io.serviceregistry.cli.command.common.InputFile;
import io.serviceregistry.cli.command.common.OutputFile;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.RestoreArguments;
import io.serviceregistry.cli.local.NodeCommandLine;
import io.serviceregistry.cli.local.OfflineNodeCommand;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.ProgressLine;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.internal.backup.BackupDamagedException;
import io.serviceregistry.client.internal.backup.BackupFileVerifier;
import io.serviceregistry.client.internal.backup.BackupSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code backup} commands, which save, verify and restore backups of the registry. */
@Command(name = "backup", description = "Save, verify and restore backups.")
public final class BackupCliCommand extends CommandGroup {

    @Command(
            name = "save",
            description = {
                "Save a backup of the registry to a file.",
                "The file is readable only by you, and appears only once it is complete, verified and"
                        + " fsynced. If a node fails or sends no data for --timeout, the download restarts from"
                        + " another node."
            })
    public static final class Save extends CliCommand {

        @Parameters(
                index = "0",
                paramLabel = "FILE",
                converter = FileArgument.OrStream.class,
                description = "Path of the backup file to write, or - for standard output.")
        private Path file = Path.of("");

        @Option(names = "--force", description = "Overwrite the file if it exists.")
        private boolean force;

        @Mixin
        private ConsistencyOptions read = new ConsistencyOptions();

        @Override
        protected void execute() throws IOException {
            OutputFile target = OutputFile.binary(session, file, force);
            BackupSummary summary;
            AdminCalls admin = session.admin();
            try (BackupProgressPrinter progress = new BackupProgressPrinter(session)) {
                summary = target.write(temporary -> admin.backup(temporary, read.options(), progress));
            }
            target.report(
                    json(file, summary),
                    "Saved " + summary.instances() + " instances at revision " + summary.revision()
                            + " of cluster " + summary.clusterId() + " to " + file + " (" + summary.bytes()
                            + " bytes).");
        }
    }

    @Command(
            name = "verify",
            description = {
                "Verify the integrity of a backup file.",
                "Works offline. Exits with 1 if the file is corrupt, and with 3 if it does not exist."
            })
    public static final class Verify extends CliCommand {

        @Parameters(
                index = "0",
                paramLabel = "FILE",
                converter = FileArgument.OrStream.class,
                description = "Path of the backup file, or - for standard input.")
        private Path file = Path.of("");

        @Override
        protected void execute() throws IOException {
            BackupSummary summary = verified(session, InputFile.seekable(session, file));
            session.print(json(file, summary), file + " is valid: SHA-256 " + summary.sha256() + '.');
        }
    }

    @Command(
            name = "inspect",
            description = {"Verify a backup file and show its metadata and contents.", "Works offline."})
    public static final class Inspect extends CliCommand {

        @Parameters(
                index = "0",
                paramLabel = "FILE",
                converter = FileArgument.OrStream.class,
                description = "Path of the backup file, or - for standard input.")
        private Path file = Path.of("");

        @Option(names = "--list", description = "Also list the name of every key, override, instance and grant.")
        private boolean list;

        @Override
        protected void execute() throws IOException {
            Path content = InputFile.seekable(session, file);
            BackupSummary summary = verified(session, content);
            ObjectNode json = json(file, summary);
            TextTable metadata = table(summary);
            if (!list && !BackupResourceReader.supports(summary)) {
                session.print(json, metadata);
                return;
            }
            BackupInventory inventory = new BackupInventory(list);
            BackupResourceReader.read(content, summary, session.clock().now(), inventory::add);
            inventory.print(session, json, metadata);
        }

        private static TextTable table(BackupSummary summary) {
            return new TextTable("BACKUP", "")
                    .row("cluster", summary.clusterId())
                    .row("taken", summary.takenAt() + " by " + summary.nodeId() + ", version " + summary.nodeVersion())
                    .row("revision", summary.revision())
                    .row("log index", summary.logIndex() + " of term " + summary.term())
                    .row("services", summary.services())
                    .row("instances", summary.instances())
                    .row("leases", summary.leases())
                    .row("overrides", summary.overrides())
                    .row("state digest", summary.stateDigest())
                    .row("state format", summary.stateFormat())
                    .row("feature level", summary.featureLevel())
                    .row("bytes", summary.bytes())
                    .row("SHA-256", summary.sha256());
        }
    }

    @Command(
            name = "restore",
            description = {
                "Restore a backup into the data directory of a new cluster's node.",
                "Run it for every member, with the same backup, before the first start. The configuration"
                        + " must specify an empty data directory, and a cluster id that differs from the backup's."
                        + " Fails if a member of the original cluster is reachable."
            })
    public static final class Restore extends DataDirectoryCommand {
        public Restore() {
            super(OfflineNodeCommand::restore);
        }
    }

    @Command(
            name = "recover",
            description = {
                "Replace a stopped node's data with a backup, after quorum loss.",
                "The backup must be from the same cluster. Run it for every member, with the same backup,"
                        + " then start the nodes. Configuration, certificates and tokens are kept. The previous"
                        + " data is moved to before-recovery-N in the data directory."
            })
    public static final class Recover extends DataDirectoryCommand {
        public Recover() {
            super(OfflineNodeCommand::recover);
        }
    }

    /** Base class of the commands that write a backup into a node's data directory. */
    private abstract static class DataDirectoryCommand extends CliCommand {
        private final BiFunction<Path, List<String>, List<String>> arguments;

        @Parameters(
                index = "0",
                paramLabel = "BACKUP",
                converter = FileArgument.OrStream.class,
                description = "Path of the backup file, or - for standard input.")
        private Path backup = Path.of("");

        @Option(
                names = "--config",
                required = true,
                paramLabel = "NODE.yaml",
                description = "Configuration file of the node.")
        private Path config = Path.of("");

        @Mixin
        private RestoreArguments restoreArguments = new RestoreArguments();

        DataDirectoryCommand(BiFunction<Path, List<String>, List<String>> arguments) {
            this.arguments = arguments;
        }

        @Override
        protected void execute() throws IOException {
            Path content = InputFile.seekable(session, backup);
            verified(session, content);
            OfflineNodeCommand.Result result;
            try (ProgressLine progress = session.progress()) {
                result = OfflineNodeCommand.run(
                        NodeCommandLine.ofThisProcess(),
                        session.nodeDistribution(),
                        config,
                        arguments.apply(content, restoreArguments.forNode()),
                        progress::step);
            }
            requireSuccess(result);
            session.print(
                    WriteResultJson.empty().put("backup", backup.toString()).put("config", config.toString()),
                    result.message());
        }
    }

    @Command(
            name = "salvage",
            description = {
                "Create a backup from a stopped node's data, after quorum loss.",
                "Does not modify the data directory. Reports the last term and log index, and which"
                        + " writes may be missing."
            })
    public static final class Salvage extends CliCommand {

        @Parameters(index = "0", paramLabel = "FILE", description = "Path of the backup file to write.")
        private Path file = Path.of("");

        @Option(
                names = "--config",
                required = true,
                paramLabel = "NODE.yaml",
                description = "Configuration file of the surviving node.")
        private Path config = Path.of("");

        @Override
        protected void execute() throws IOException {
            List<String> report = new ArrayList<>();
            OfflineNodeCommand.Result result = OfflineNodeCommand.run(
                    NodeCommandLine.ofThisProcess(),
                    session.nodeDistribution(),
                    config,
                    OfflineNodeCommand.salvage(file),
                    report::add);
            if (!result.isSuccess()) {
                throw new CliException(
                        result.isConfigError() ? CliExitCode.USAGE : CliExitCode.FAILED,
                        "SALVAGE_FAILED",
                        result.message());
            }
            report.add(result.message());
            ObjectNode json = json(file, verified(session, file));
            report.forEach(json.putArray("report")::add);
            session.print(json, report);
        }
    }

    public static void requireSuccess(OfflineNodeCommand.Result result) {
        if (!result.isSuccess()) {
            throw new CliException(
                    result.isConfigError() ? CliExitCode.USAGE : CliExitCode.FAILED,
                    result.isOldClusterRunning() ? "OLD_CLUSTER_RUNS" : "RESTORE_REFUSED",
                    result.message());
        }
    }

    public static BackupSummary verified(CliInvocationContext session, Path file) throws IOException {
        if (FileArgument.isStream(file)) {
            throw new IllegalArgumentException(file + " is a pipe or a device (expected: a backup in a regular file)");
        }
        try (ProgressLine progress = session.progress()) {
            long all = Files.size(file);
            return BackupFileVerifier.verify(file, bytesRead -> progress.bytes("verifying", bytesRead, all));
        } catch (NoSuchFileException e) {
            throw new CliException(CliExitCode.NOT_FOUND, "NO_FILE", file + " does not exist");
        } catch (BackupDamagedException e) {
            throw new CliException(CliExitCode.FAILED, "BACKUP_DAMAGED", String.valueOf(e.getMessage()));
        }
    }

    private static ObjectNode json(Path file, BackupSummary summary) {
        return WriteResultJson.empty()
                .put("file", file.toString())
                .put("cluster_id", summary.clusterId())
                .put("node_id", summary.nodeId())
                .put("node_version", summary.nodeVersion())
                .put("taken_at", summary.takenAt().toString())
                .put("revision", summary.revision())
                .put("log_index", summary.logIndex())
                .put("term", summary.term())
                .put("services", summary.services())
                .put("instances", summary.instances())
                .put("leases", summary.leases())
                .put("overrides", summary.overrides())
                .put("state_digest", summary.stateDigest())
                .put("state_format", summary.stateFormat())
                .put("feature_level", summary.featureLevel())
                .put("bytes", summary.bytes())
                .put("sha256", summary.sha256());
    }
}
