package io.serviceregistry.node.datadir;

import io.serviceregistry.node.codec.CorruptSnapshotException;
import io.serviceregistry.node.codec.file.BackupContents;
import io.serviceregistry.node.codec.file.BackupFile;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.raft.storage.RestoredStorageWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Initializes a data directory from a backup, so that its node bootstraps a new cluster with that state. Every member must be restored from
 * the same backup before its first start.
 *
 * <p>After an interrupted restore, no node starts on the directory, and the restore can be repeated.
 */
public final class BackupRestore {
    /** Looks on the network for the cluster from which a backup was taken. Blocks. */
    public interface OldClusterProbe {
        /** Returns why that cluster counts as running, or empty. With {@code besideOld}, only a member that responds counts. */
        Optional<String> findEvidence(String clusterId, Set<HostPort> peers, NodeConfig config, boolean besideOld)
                throws StartException;
    }

    private BackupRestore() {}

    /**
     * Restores a backup into the data directory, and returns a one-line summary.
     *
     * @param progress receives progress messages
     * @throws StartException if the restore fails; nothing has changed unless the cause is a disk error
     */
    public static String run(
            NodeConfig config, Path file, RestoreOptions options, OldClusterProbe probe, Consumer<String> progress)
            throws StartException {
        progress.accept("reading " + file);
        BackupContents backup = read(file);
        String clusterId = config.cluster().configuredId();
        if (config.cluster().isConfiguredOrRecovered(backup.clusterId())) {
            throw new StartException(
                    ExitCode.BACKUP_REFUSED,
                    "cluster.id: " + clusterId + " is the cluster of the backup " + file
                            + " (expected: a new id, so that no node or client of the old cluster confuses the two;"
                            + " --recover keeps the configuration)");
        }
        if (!options.besideOld()) {
            requireOldClusterStopped(backup.clusterId(), peersOf(backup), config, false, probe, progress);
        }
        return write(config, clusterId, backup, options, DataDirectory::startRestore, progress);
    }

    /** Writes the initial state of a new cluster. {@code clear} must leave the directory marked as unfinished and without a log. */
    static String write(
            NodeConfig config,
            String clusterId,
            BackupContents backup,
            RestoreOptions options,
            DataDirectory.Preparation clear,
            Consumer<String> progress)
            throws StartException {
        StateImage image = options.initialState(backup.image());
        long lockWaitMillis = Math.max(0, image.locks().fence().untilMillis() - image.timeMillis());
        Path dataDir = config.node().dataDir();
        try (DataDirectory directory =
                DataDirectory.open(dataDir, clusterId, config.node().id(), clear)) {
            progress.accept("writing " + image.instances() + " instances to " + dataDir);
            String fingerprint = RestoredStorageWriter.write(directory.raft(), clusterId, image);
            directory.finishRestore(fingerprint);
            return "restored " + image.instances() + " instances of cluster " + backup.clusterId() + " at revision "
                    + backup.image().revision() + " to " + dataDir + ": cluster " + clusterId + ", lock wait "
                    + lockWaitMillis / 1_000 + " s, state " + fingerprint.substring(0, 12);
        } catch (IOException e) {
            throw new StartException(
                    ExitCode.DATA_DIRECTORY, "node.data-dir: " + dataDir + " cannot be written: " + e, e);
        }
    }

    /** Rejects a new cluster beside the old one, because clients could reach both. */
    static void requireOldClusterStopped(
            String clusterId,
            Set<HostPort> peers,
            NodeConfig config,
            boolean besideOld,
            OldClusterProbe probe,
            Consumer<String> progress)
            throws StartException {
        if (!besideOld) {
            progress.accept("looking for members of cluster " + clusterId);
        }
        Optional<String> evidence = probe.findEvidence(clusterId, peers, config, besideOld);
        if (evidence.isPresent()) {
            String remedy = besideOld
                    ? " (stop that node; to join its cluster, start this node with an empty directory;"
                            + " to test a backup, restore it with another cluster.id)"
                    : " (expected: all its members permanently stopped; --beside-old accepts lost machines)";
            throw new StartException(ExitCode.OLD_CLUSTER_RUNS, "the cluster of the backup " + evidence.get() + remedy);
        }
    }

    static Set<HostPort> peersOf(BackupContents backup) {
        return backup.peerAddresses().stream()
                .map(text -> HostPort.parse("peer_addresses of the backup", text))
                .collect(Collectors.toSet());
    }

    static BackupContents read(Path file) throws StartException {
        try {
            return BackupFile.read(file);
        } catch (CorruptSnapshotException e) {
            throw new StartException(ExitCode.BACKUP_REFUSED, "the backup cannot be restored: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new StartException(ExitCode.BACKUP_REFUSED, "the backup cannot be read: " + e, e);
        }
    }
}
