package io.serviceregistry.node.datadir;

import io.serviceregistry.node.codec.file.LogExportWriter;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.raft.storage.OfflineLogReader;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Exports the Raft log of a stopped node to a file, for verification tools and for inspection. Does not change the node's data. */
public final class LogExporter {
    private LogExporter() {}

    /**
     * Exports the log, and returns a one-line summary.
     *
     * @param file the output file, which is overwritten
     * @throws StartException if the node is running, its log is missing or damaged, or the file cannot be written
     */
    public static String export(NodeConfig config, Path file) throws StartException {
        Path dataDir = config.node().dataDir();
        String nodeId = config.node().id();
        String clusterId = config.cluster().id();
        if (Files.notExists(dataDir.resolve("node.properties"))) {
            throw new StartException(
                    ExitCode.DATA_DIRECTORY,
                    "node.data-dir: " + dataDir + " has no log (expected: the data directory of a node)");
        }
        try (DataDirectory directory = DataDirectory.open(dataDir, clusterId, nodeId)) {
            try (OutputStream out = open(file)) {
                long entries =
                        new OfflineLogReader(directory.raft(), clusterId).export(nodeId, new LogExportWriter(out));
                return "exported " + entries + " entries of node " + nodeId + " to " + file;
            }
        } catch (UncheckedIOException e) {
            throw unwritable(file, e); // only writing throws UncheckedIOException
        } catch (IOException | RuntimeException e) {
            throw StartFailureMapper.explain(config, e);
        }
    }

    private static OutputStream open(Path file) throws StartException {
        try {
            return new BufferedOutputStream(OwnerOnlyFiles.newOutputStream(file));
        } catch (IOException e) {
            throw unwritable(file, e);
        }
    }

    private static StartException unwritable(Path file, Exception cause) {
        return new StartException(ExitCode.START_FAILED, file + " cannot be written: " + cause, cause);
    }
}
