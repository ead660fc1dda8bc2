package io.serviceregistry.node.datadir;

import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.NodeIdentityFile;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rules for the data directory of a read replica. It has no votes and no log, so it may pass to another cluster. The cached mirrors are
 * then deleted, because the former cluster has configured them. The audit log stays, and a voter's directory is never taken over.
 */
public final class ReplicaDataDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaDataDirectory.class);
    private static final Pattern REPLICA_FILE = Pattern.compile("mirrors|node\\.properties(\\..*)?");

    private ReplicaDataDirectory() {}

    /** Like {@link DataDirectory#open}, but takes over the directory that this replica has used in another cluster. */
    public static DataDirectory open(NodeConfig config) throws StartException {
        return DataDirectory.open(
                config.node().dataDir(), config.cluster().id(), config.node().id(), root -> {
                    DataDirectory.requireComplete(root);
                    Optional<String> former = findFormerCluster(config);
                    if (former.isPresent()) {
                        LOG.info("Discarding the cache of cluster {} in {}", former.get(), root);
                        deleteIfExists(DataDirectory.mirrorsIn(root));
                        NodeIdentityFile.in(root).delete();
                    }
                });
    }

    /** Throws if {@link #open} would reject the directory. Neither writes nor locks. */
    public static void check(NodeConfig config) throws StartException {
        DataDirectory.check(
                config.node().dataDir(),
                findFormerCluster(config).orElse(config.cluster().id()),
                config.node().id());
    }

    /** Deletes the cache of a replica that has stopped because its cluster was replaced. */
    public static void discardCache(NodeConfig config) throws StartException {
        try (DataDirectory directory = open(config)) {
            deleteIfExists(directory.mirrors());
        } catch (IOException e) {
            throw new StartException(
                    ExitCode.DATA_DIRECTORY,
                    "node.data-dir: " + config.node().dataDir() + " cannot be written: " + e,
                    e);
        }
    }

    /** Returns the id of the other cluster in which this replica has used the directory, or empty if there is none. */
    private static Optional<String> findFormerCluster(NodeConfig config) {
        Path root = config.node().dataDir();
        return NodeIdentityFile.find(root)
                .filter(owner -> config.node().id().equals(owner.getProperty("node.id")))
                .map(owner -> owner.getProperty("cluster.id"))
                .filter(id -> !id.equals(config.cluster().id()) && hasOnlyReplicaFiles(root));
    }

    private static void deleteIfExists(Path tree) throws IOException {
        if (Files.exists(tree)) {
            DurableFiles.deleteTree(tree);
        }
    }

    private static boolean hasOnlyReplicaFiles(Path root) {
        try {
            return DataDirectory.managedFiles(root).stream()
                    .allMatch(file -> REPLICA_FILE
                            .matcher(String.valueOf(file.getFileName()))
                            .matches());
        } catch (IOException e) {
            return false; // the directory is then rejected as that of another cluster
        }
    }
}
