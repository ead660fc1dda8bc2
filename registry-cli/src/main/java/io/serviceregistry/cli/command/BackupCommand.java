package io.serviceregistry.cli.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.local.NodeJvm;
import io.serviceregistry.cli.local.NodeRestore;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ExitCode;
import io.serviceregistry.cli.output.ProgressLine;
import io.serviceregistry.cli.output.Table;
import io.serviceregistry.cli.output.WriteJson;
import io.serviceregistry.client.BackupDamagedException;
import io.serviceregistry.client.BackupSummary;
import io.serviceregistry.client.RegistryClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code backup} commands, which save, verify and restore backups of the registry. */
@Command(name = "backup", description = "Save, verify and restore backups.")
final class BackupCommand extends CommandGroup {

    /** Downloads a backup into a file. */
    @Command(
            name = "save",
            description = {
                "Save a backup of the registry to a file.",
                "The file is readable only by you, and appears only once it is complete, verified and"
                        + " fsynced. If a node fails or sends no data for --timeout, the download restarts from"
                        + " another node."
            })
    static final class Save implements Callable<Integer> {
        private final Session session;

        @Parameters(index = "0", paramLabel = "FILE", description = "Path of the backup file to write.")
        private Path file = Path.of("");

        @Option(names = "--force", description = "Overwrite the file if it exists.")
        private boolean force;

        @Mixin
        private ReadConsistency read = new ReadConsistency();

        Save(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() throws IOException {
            NewFile target = NewFile.at(file, force);
            BackupSummary summary;
            List<String> addresses = session.addressesForOneCall();
            try (SaveProgress progress = new SaveProgress(session)) {
                BackupDownload download = new BackupDownload(session, read.options(), progress);
                summary = target.write(unfinished -> download.into(unfinished, addresses));
            }
            session.answer(
                    json(file, summary),
                    () -> session.terminal()
                            .answer("Saved " + summary.instances() + " instances at revision " + summary.revision()
                                    + " of cluster " + summary.clusterId() + " to " + file + " (" + summary.bytes()
                                    + " bytes)."));
            return 0;
        }
    }

    /** Verifies the integrity of a backup file. */
    @Command(
            name = "verify",
            description = {
                "Verify the integrity of a backup file.",
                "Works offline. Exits with 1 if the file is corrupt, and with 3 if it does not exist."
            })
    static final class Verify implements Callable<Integer> {
        private final Session session;

        @Parameters(index = "0", paramLabel = "FILE", description = "Path of the backup file.")
        private Path file = Path.of("");

        Verify(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() throws IOException {
            BackupSummary summary = verified(session, file);
            session.answer(
                    json(file, summary),
                    () -> session.terminal().answer(file + " is valid: SHA-256 " + summary.sha256() + '.'));
            return 0;
        }
    }

    /** Prints the metadata of a backup file. */
    @Command(
            name = "inspect",
            description = {"Verify a backup file and show its metadata.", "Works offline."})
    static final class Inspect implements Callable<Integer> {
        private final Session session;

        @Parameters(index = "0", paramLabel = "FILE", description = "Path of the backup file.")
        private Path file = Path.of("");

        Inspect(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() throws IOException {
            BackupSummary summary = verified(session, file);
            session.answer(json(file, summary), () -> session.terminal().answer(table(summary)));
            return 0;
        }

        private static Table table(BackupSummary summary) {
            return new Table("BACKUP", "")
                    .row("cluster", summary.clusterId())
                    .row("taken", summary.takenAt() + " by " + summary.nodeId() + ", version " + summary.nodeVersion())
                    .row("revision", Long.toString(summary.revision()))
                    .row("log index", summary.logIndex() + " of term " + summary.term())
                    .row("services", Long.toString(summary.services()))
                    .row("instances", Long.toString(summary.instances()))
                    .row("leases", Long.toString(summary.leases()))
                    .row("overrides", Long.toString(summary.overrides()))
                    .row("state digest", summary.stateDigest())
                    .row("state format", Long.toString(summary.stateFormat()))
                    .row("feature level", Integer.toString(summary.featureLevel()))
                    .row("bytes", Long.toString(summary.bytes()))
                    .row("SHA-256", summary.sha256());
        }
    }

    /** Initializes the data directory of a node of a new cluster from a backup. */
    @Command(
            name = "restore",
            description = {
                "Restore a backup into the data directory of a new cluster's node.",
                "Run it for every member, with the same backup, before the first start. The configuration"
                        + " must specify an empty data directory, and a cluster id that differs from the backup's."
                        + " Fails if a member of the original cluster is reachable."
            })
    static final class Restore extends IntoDirectory {
        Restore(Session session) {
            super(session, NodeRestore::restore);
        }
    }

    /** Replaces a node's data with a backup after the cluster has lost its quorum. */
    @Command(
            name = "recover",
            description = {
                "Replace a stopped node's data with a backup, after quorum loss.",
                "The backup must be from the same cluster. Run it for every member, with the same backup,"
                        + " then start the nodes. Configuration, certificates and tokens are kept. The previous"
                        + " data is moved to before-recovery-N in the data directory."
            })
    static final class Recover extends IntoDirectory {
        Recover(Session session) {
            super(session, NodeRestore::recover);
        }
    }

    /** Base class of the commands that write a backup into a node's data directory. */
    private abstract static class IntoDirectory implements Callable<Integer> {
        private final Session session;
        private final BiFunction<Path, Boolean, List<String>> arguments;

        @Parameters(index = "0", paramLabel = "BACKUP", description = "Path of the backup file.")
        private Path backup = Path.of("");

        @Option(
                names = "--config",
                required = true,
                paramLabel = "NODE.yaml",
                description = "Configuration file of the node.")
        private Path config = Path.of("");

        @Mixin
        private BesideOption beside = new BesideOption();

        IntoDirectory(Session session, BiFunction<Path, Boolean, List<String>> arguments) {
            this.session = session;
            this.arguments = arguments;
        }

        @Override
        public Integer call() throws IOException {
            verified(session, backup);
            NodeRestore.Ended ended;
            try (ProgressLine progress = session.progress()) {
                ended = NodeRestore.run(
                        NodeJvm.ofThisProcess(),
                        session.nodeDistribution(),
                        config,
                        arguments.apply(backup, beside.isAllowed()),
                        progress::step);
            }
            requireDone(ended);
            session.answer(
                    WriteJson.empty().put("backup", backup.toString()).put("config", config.toString()),
                    () -> session.terminal().answer(ended.lastWords()));
            return 0;
        }
    }

    /** Creates a backup from the data directory of a stopped node. */
    @Command(
            name = "salvage",
            description = {
                "Create a backup from a stopped node's data, after quorum loss.",
                "Does not modify the data directory. Reports the last term and log index, and which"
                        + " writes may be missing."
            })
    static final class Salvage implements Callable<Integer> {
        private final Session session;

        @Parameters(index = "0", paramLabel = "FILE", description = "Path of the backup file to write.")
        private Path file = Path.of("");

        @Option(
                names = "--config",
                required = true,
                paramLabel = "NODE.yaml",
                description = "Configuration file of the surviving node.")
        private Path config = Path.of("");

        Salvage(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() throws IOException {
            List<String> report = new ArrayList<>();
            NodeRestore.Ended ended = NodeRestore.run(
                    NodeJvm.ofThisProcess(),
                    session.nodeDistribution(),
                    config,
                    NodeRestore.salvage(file),
                    report::add);
            if (!ended.isDone()) {
                throw new CliException(
                        ended.isConfigurationWrong() ? ExitCode.USAGE : ExitCode.FAILED,
                        "SALVAGE_FAILED",
                        ended.lastWords());
            }
            report.add(ended.lastWords());
            ObjectNode json = json(file, verified(session, file));
            report.forEach(json.putArray("report")::add);
            session.answer(json, () -> session.terminal().answer(report));
            return 0;
        }
    }

    static void requireDone(NodeRestore.Ended ended) {
        if (!ended.isDone()) {
            throw new CliException(
                    ended.isConfigurationWrong() ? ExitCode.USAGE : ExitCode.FAILED,
                    ended.isOldClusterThere() ? "OLD_CLUSTER_RUNS" : "RESTORE_REFUSED",
                    ended.lastWords());
        }
    }

    static BackupSummary verified(Session session, Path file) throws IOException {
        try (ProgressLine progress = session.progress()) {
            long all = Files.size(file);
            return RegistryClient.verifyBackup(file, looked -> progress.bytes("verifying", looked, all));
        } catch (NoSuchFileException e) {
            throw new CliException(ExitCode.NOT_FOUND, "NO_FILE", file + " does not exist");
        } catch (BackupDamagedException e) {
            throw new CliException(ExitCode.FAILED, "BACKUP_DAMAGED", String.valueOf(e.getMessage()));
        }
    }

    private static ObjectNode json(Path file, BackupSummary summary) {
        return WriteJson.empty()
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
