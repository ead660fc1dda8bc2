package io.serviceregistry.node.directory;

import io.serviceregistry.node.codec.Backup;
import io.serviceregistry.node.codec.BackupFile;
import io.serviceregistry.node.codec.CorruptSnapshotException;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.core.state.Restoration;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.peer.OldCluster;
import io.serviceregistry.node.raft.RestoredStorage;
import io.serviceregistry.node.time.SystemClock;
import io.serviceregistry.node.tls.Tls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Initializes a data directory from a backup, so that its node bootstraps a new cluster with that state. Every member must be restored from
 * the same backup before its first start.
 *
 * <p>After an interrupted restore, no node starts on the directory, and the restore can be repeated.
 */
public final class Restore {
    private Restore() {}

    /**
     * Restores a backup into the data directory, and returns a one-line summary.
     *
     * @param beside whether to skip the check that the cluster of the backup is stopped
     * @param steps receives progress messages
     * @throws StartException if the restore fails; nothing has changed unless the cause is a disk error
     */
    public static String of(NodeConfig config, Path file, boolean beside, Consumer<String> steps)
            throws StartException {
        steps.accept("reading " + file);
        Backup backup = read(file);
        String clusterId = config.cluster().configuredId();
        if (config.cluster().isConfiguredOrRecovered(backup.clusterId())) {
            throw new StartException(
                    ExitCode.BACKUP_REFUSED,
                    "cluster.id: " + clusterId + " is the cluster of the backup " + file
                            + " (expected: a new id, so that no node or client of the old cluster confuses the two;"
                            + " --recover keeps the configuration)");
        }
        if (!beside) {
            refuseWhileItRuns(backup, config, steps);
        }
        return write(config, clusterId, backup, DataDirectory::beginRestore, steps);
    }

    /** Writes the initial state of a new cluster. {@code clear} must leave the directory marked as unfinished and without a log. */
    static String write(
            NodeConfig config, String clusterId, Backup backup, DataDirectory.Preparation clear, Consumer<String> steps)
            throws StartException {
        StateImage image = Restoration.of(backup.image());
        Path dataDir = config.node().dataDir();
        try (DataDirectory directory =
                DataDirectory.open(dataDir, clusterId, config.node().id(), clear)) {
            steps.accept("writing " + image.instances() + " instances to " + dataDir);
            String fingerprint = RestoredStorage.write(directory.raft(), clusterId, image);
            directory.restored(fingerprint);
            return "restored " + image.instances() + " instances of cluster " + backup.clusterId() + " at revision "
                    + backup.image().revision() + " to " + dataDir + ": revision " + image.revision()
                    + " of cluster " + clusterId + ", state " + fingerprint.substring(0, 12);
        } catch (IOException e) {
            throw new StartException(
                    ExitCode.DATA_DIRECTORY, "node.data-dir: " + dataDir + " cannot be written: " + e, e);
        }
    }

    static void refuseWhileItRuns(Backup backup, NodeConfig config, Consumer<String> steps) throws StartException {
        steps.accept("looking for members of cluster " + backup.clusterId());
        Optional<String> sign = OldCluster.findSign(backup, config, new Tls(config, new SystemClock()));
        if (sign.isPresent()) {
            throw new StartException(
                    ExitCode.OLD_CLUSTER_RUNS,
                    "the cluster of the backup " + sign.get()
                            + " (expected: all its members permanently stopped; --beside-old skips this check)");
        }
    }

    static Backup read(Path file) throws StartException {
        try {
            return BackupFile.read(file);
        } catch (CorruptSnapshotException e) {
            throw new StartException(ExitCode.BACKUP_REFUSED, "the backup cannot be restored: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new StartException(ExitCode.BACKUP_REFUSED, "the backup cannot be read: " + e, e);
        }
    }
}
