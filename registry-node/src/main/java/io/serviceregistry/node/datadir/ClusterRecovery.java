package io.serviceregistry.node.datadir;

import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.node.codec.UnknownCommandException;
import io.serviceregistry.node.codec.file.BackupContents;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.NodeIdentityFile;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.datadir.BackupRestore.OldClusterProbe;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.raft.storage.LogSalvage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a cluster that has lost its majority with a new one that has the same configuration and certificates. It differs from
 * {@link BackupRestore} in two ways: the new cluster id is derived from the backup and stored in the data directory, and the previous data is
 * moved aside.
 *
 * <p>A recovery deletes nothing, and may be repeated after an interruption or after it has succeeded.
 */
public final class ClusterRecovery {
    private static final Comparator<StateImage> LOG_ORDER = Comparator.<StateImage>comparingLong(
                    image -> image.scalars().term())
            .thenComparingLong(StateImage::logIndex);

    private @Nullable Path aside;
    private String warning = "";

    private ClusterRecovery() {}

    /**
     * Prepares the data directory of one member.
     *
     * @param progress receives progress messages
     * @return a summary in one line
     */
    public static String run(
            NodeConfig config, Path file, RestoreOptions options, OldClusterProbe probe, Consumer<String> progress)
            throws StartException {
        progress.accept("reading " + file);
        BackupContents backup = BackupRestore.read(file);
        ClusterConfig cluster = config.cluster();
        if (!cluster.isConfiguredOrRecovered(backup.clusterId())) {
            throw new StartException(
                    ExitCode.BACKUP_REFUSED,
                    "the backup is of cluster " + backup.clusterId() + ", but cluster.id is " + cluster.configuredId()
                            + " (expected: a backup of this cluster; to copy another cluster, restore its backup)");
        }
        // The same backup yields the same cluster id on every machine.
        String newId = cluster.recoveredId(Objects.hash(
                backup.clusterId(), backup.image().logIndex(), backup.image().digest()));
        Path dataDir = config.node().dataDir();
        if (cluster.id().equals(newId) && DataDirectory.hasUsableLog(dataDir)) {
            StateImage stored = readRecovered(dataDir, newId);
            // Until the first start, the recovery can be repeated with other options.
            if (DataDirectory.hasStarted(dataDir)
                    || stored.digest() == options.initialState(backup.image()).digest()) {
                return dataDir + " was already recovered from this backup, as cluster " + newId
                        + ": nothing changed (to discard later writes, move the directory aside first)";
            }
        }
        DataDirectory.requireNoOtherOwner(dataDir, cluster.id(), config.node().id());
        requireNoEarlierHistory(backup, cluster, dataDir);

        Set<HostPort> predecessors = new HashSet<>(BackupRestore.peersOf(backup));
        predecessors.addAll(AddressBookFile.knownPeers(config));
        predecessors.addAll(new PredecessorsFile(dataDir).readIfIntact());
        BackupRestore.requireOldClusterStopped(
                backup.clusterId(), predecessors, config, options.besideOld(), probe, progress);
        ClusterRecovery recovery = new ClusterRecovery();
        DataDirectory.Preparation prepare = root -> {
            recovery.checkLaterWrites(backup, cluster, root);
            new PredecessorsFile(root).write(predecessors);
            recovery.moveAside(root);
        };
        String summary = BackupRestore.write(config, newId, backup, options, prepare, progress);
        return recovery.aside == null
                ? summary
                : "moved the former data to " + recovery.aside + recovery.warning + "; " + summary;
    }

    /**
     * Rejects a backup that was made after this directory was recovered, but of the history that the recovery replaced. It looks newer, and may
     * have a higher term, but lacks all writes since the recovery.
     */
    private static void requireNoEarlierHistory(BackupContents backup, ClusterConfig cluster, Path dataDir)
            throws StartException {
        if (cluster.id().equals(cluster.configuredId()) || cluster.id().equals(backup.clusterId())) {
            return;
        }
        try {
            long recoveredAtMillis = KnownVotersFile.read(dataDir).firstReadyMillis();
            if (recoveredAtMillis == 0
                    || backup.takenAtUnixMillis() < recoveredAtMillis
                    || LogSalvage.of(dataDir.resolve("raft"), cluster.id())
                                    .image()
                                    .revision()
                            <= backup.image().revision()) {
                return;
            }
        } catch (IOException | UnknownCommandException e) {
            return; // a damaged directory is a reason to recover, and is only moved aside
        }
        throw new StartException(
                ExitCode.BACKUP_REFUSED,
                "the backup is of cluster " + backup.clusterId() + ", which had already been recovered as "
                        + cluster.id() + ", and " + dataDir
                        + " has the writes since then (to keep them, use --salvage here, and recover every member from its result; to discard them, move the directory aside)");
    }

    /**
     * Checks whether the directory has writes that the backup lacks. A saved backup may be a deliberate step back, and only causes a
     * warning. A salvaged one is meant to keep all writes, and is rejected.
     */
    private void checkLaterWrites(BackupContents backup, ClusterConfig cluster, Path dataDir) throws StartException {
        StateImage stored;
        try {
            stored = LogSalvage.of(dataDir.resolve("raft"), cluster.id()).image();
        } catch (IOException | UnknownCommandException e) {
            return; // the directory is empty or damaged
        }
        StateImage saved = backup.image();
        boolean sameHistory = cluster.id().equals(backup.clusterId()) && stored.bootstrapId() == saved.bootstrapId();
        boolean sameData = stored.revision() == saved.revision()
                && stored.keys().entries().equals(saved.keys().entries());
        if (sameData || (sameHistory && LOG_ORDER.compare(stored, saved) <= 0)) {
            return;
        }
        if (sameHistory && backup.salvaged()) {
            throw new StartException(
                    ExitCode.BACKUP_REFUSED,
                    dataDir + " has later writes than the salvaged backup: last term "
                            + stored.scalars().term()
                            + ", last index " + stored.logIndex()
                            + " (to keep them, use --salvage here, and recover every member from its result;"
                            + " to discard them, move the directory aside)");
        }
        if (DataDirectory.hasStarted(dataDir)) {
            warning = " (WARNING: it may have writes that the recovered cluster lacks)";
        }
    }

    /** Reads the state of a recovered directory. A damaged one is not replaced, because it may have writes that the backup lacks. */
    @SuppressWarnings("try") // the lock is held but never referenced
    private static StateImage readRecovered(Path dataDir, String clusterId) throws StartException {
        String damage;
        try (Closeable lock = DataDirectory.lockToRead(dataDir)) {
            LogSalvage.Result stored = LogSalvage.of(dataDir.resolve("raft"), clusterId);
            if (stored.image().logIndex() >= stored.committedIndex()) {
                return stored.image();
            }
            damage = "committed entries after index " + stored.image().logIndex() + " are lost";
        } catch (IOException | UnknownCommandException e) {
            damage = String.valueOf(e.getMessage());
        }
        throw new StartException(
                ExitCode.DATA_DIRECTORY,
                "node.data-dir: " + dataDir + " was already recovered from this backup, but is now unreadable: "
                        + damage
                        + " (to keep later writes, use --salvage on the best survivor and recover from its result;"
                        + " to discard them, move the directory aside and recover again)");
    }

    /**
     * Moves the previous data into a subdirectory, because the data directory may be a mount point. Marker files prevent a node from
     * starting in between.
     */
    private void moveAside(Path root) throws IOException {
        Path moving = Files.createDirectories(root.resolve(DataDirectory.RECOVERY_STAGING));
        DurableFiles.fsync(root);
        for (Path file : DataDirectory.managedFiles(root)) {
            Files.move(file, moving.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
        DurableFiles.fsync(moving);
        DataDirectory.markUnfinished(root);
        List<Path> moved = DataDirectory.managedFiles(moving);
        if (moved.isEmpty()) {
            Files.delete(moving);
        } else {
            int number = 1;
            while (Files.exists(root.resolve("before-recovery-" + number))) {
                number++;
            }
            aside = Files.move(moving, root.resolve("before-recovery-" + number), StandardCopyOption.ATOMIC_MOVE);
        }
        DurableFiles.fsync(root);
    }

    /** Assigns a data directory without a log to the recovered cluster that its node has discovered at the configured addresses. */
    public static void adopt(NodeConfig config, String recoveredId) throws StartException {
        Path dataDir = config.node().dataDir();
        try {
            DataDirectory.open(dataDir, recoveredId, config.node().id(), ClusterRecovery::deleteIdentity)
                    .close();
        } catch (IOException e) {
            throw new StartException(
                    ExitCode.DATA_DIRECTORY, "node.data-dir: " + dataDir + " cannot be unlocked: " + e, e);
        }
    }

    private static void deleteIdentity(Path root) throws IOException {
        if (Files.notExists(root.resolve("raft"))) {
            NodeIdentityFile.in(root).delete();
        }
    }
}
