package io.serviceregistry.node.boot;

import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.boot.logging.LoggingConfigurator;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.section.LoggingConfig;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.datadir.BackupRestore;
import io.serviceregistry.node.datadir.ClusterRecovery;
import io.serviceregistry.node.datadir.DataDirectory;
import io.serviceregistry.node.datadir.DataDirectorySalvage;
import io.serviceregistry.node.datadir.LogExporter;
import io.serviceregistry.node.datadir.ReplicaDataDirectory;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.peer.OldClusterDetector;
import io.serviceregistry.node.time.SystemClock;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The commands that work on a node's files without starting it. Each prints its summary as the last line. */
record OfflineCommands(NodeConfig config, NodeArguments arguments) {
    /** The file name for standard input or output, which is useful in a container that shares no directory with its host. */
    private static final String STREAM = "-";

    OfflineCommands {
        if (config.node().replica().isPresent() && arguments.mode() != NodeArguments.Mode.CHECK) {
            throw new ConfigException("node.role", "replica", "voter, because a replica stores no data");
        }
    }

    /** Validates the settings, and the files and addresses that a start would use. Writes and locks nothing, so the node may be running. */
    void check() throws StartException {
        LoggingConfigurator.apply(new LoggingConfig(
                config.log().format(), LoggingConfig.Level.WARN, config.log().slowRequest()));
        NodeTls tls = NodeStartup.checkAndLoadTls(config);
        if (config.node().replica().isPresent()) {
            ReplicaDataDirectory.check(config);
        } else {
            DataDirectory.check(
                    config.node().dataDir(),
                    config.cluster().id(),
                    config.node().id());
        }
        AuthServices.check(config, new SystemClock());
        Logger log = LoggerFactory.getLogger(Node.class);
        new MachineCheck(config, Runtime.getRuntime().maxMemory(), log::warn).run();
        ListenerCheck listeners = ListenerCheck.of(config, tls);
        listeners.requireDistinct();
        listeners
                .findForeignHost()
                .ifPresentOrElse(log::warn, () -> listeners.reportUnavailable(log::warn, System.out::println));
        String certificates = tls.mode().acceptsTls()
                ? "the certificates are valid until "
                        + Instant.ofEpochMilli(tls.status().expiresAtMillis())
                : "TLS is off";
        System.out.println(arguments.config() + " is valid for node "
                + config.node().id() + " of cluster " + config.cluster().id() + "; " + certificates);
    }

    void exportLog() throws StartException {
        System.out.println(LogExporter.export(config, Path.of(arguments.file())));
    }

    void salvage() throws StartException {
        boolean toStream = arguments.file().equals(STREAM);
        if (toStream) {
            System.setOut(System.err); // keeps all other output out of the backup stream
        }
        DataDirectorySalvage salvage = DataDirectorySalvage.of(config, NodeVersion.CURRENT);
        if (toStream) {
            salvage.writeTo(new FileOutputStream(FileDescriptor.out));
        } else {
            salvage.writeTo(Path.of(arguments.file()));
        }
        salvage.report().forEach(System.out::println);
    }

    /** Runs {@code --restore} or {@code --recover}. */
    void restore() throws StartException {
        LoggingConfigurator.apply(config.log());
        if (!arguments.file().equals(STREAM)) {
            restore(Path.of(arguments.file()));
            return;
        }
        try {
            // the backup is read twice: first to verify it
            Path copy = Files.createTempFile("standard-input-", ".backup");
            try {
                try (OutputStream out = Files.newOutputStream(copy)) {
                    System.in.transferTo(out);
                }
                restore(copy);
            } catch (StartException e) {
                String message = String.valueOf(e.getMessage()).replace(copy.toString(), "standard input");
                throw new StartException(e.exitCode(), message, e);
            } finally {
                Files.delete(copy);
            }
        } catch (IOException e) {
            throw new StartException(ExitCode.BACKUP_REFUSED, "the backup cannot be read from standard input: " + e, e);
        }
    }

    private void restore(Path backup) throws StartException {
        BackupRestore.OldClusterProbe probe = OldClusterDetector::findEvidence;
        System.out.println(
                arguments.mode() == NodeArguments.Mode.RECOVER
                        ? ClusterRecovery.run(config, backup, arguments.restore(), probe, System.out::println)
                        : BackupRestore.run(config, backup, arguments.restore(), probe, System.out::println));
    }
}
