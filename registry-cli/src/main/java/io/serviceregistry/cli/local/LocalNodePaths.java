package io.serviceregistry.cli.local;

import io.serviceregistry.cli.certs.CertsFolder;
import java.nio.file.Path;

/**
 * The paths of the files of one local node.
 *
 * @param root the folder that holds only this node's files
 */
public record LocalNodePaths(Path root) {
    public Path config() {
        return root.resolve("node.yaml");
    }

    /** Returns the node's data directory, with its Raft log and snapshots. Only the node writes to it. */
    public Path data() {
        return root.resolve("data");
    }

    /** Returns the file to which the node's standard output is appended on every run. */
    public Path log() {
        return root.resolve("node.log");
    }

    /** Returns the previous log file, which was rotated because of its size. */
    public Path rotatedLog() {
        return root.resolve("node.log.1");
    }

    /** Returns the file with the standard error of the node's last run, which gives the reason if the node exited on its own. */
    public Path errors() {
        return root.resolve("node.err");
    }

    public Path pid() {
        return root.resolve("node.pid");
    }

    /** Returns the supervisor script, which restarts the node if it exits unexpectedly. */
    public Path supervisor() {
        return root.resolve("supervise.sh");
    }

    public Path supervisorPid() {
        return root.resolve("supervisor.pid");
    }

    /** Returns the file in which the supervisor records its restart count and the node's last exit code. */
    public Path supervisorState() {
        return root.resolve("supervisor.state");
    }

    public Path supervisorLog() {
        return root.resolve("supervisor.log");
    }

    /** Returns the marker file whose existence prevents the supervisor from restarting the node. */
    public Path keepStoppedMarker() {
        return root.resolve("keep-stopped");
    }

    /** Returns the folder with the node's own copy of the jars, so that a rebuild cannot replace them while it runs. */
    public Path lib() {
        return root.resolve("lib");
    }

    /** Returns the certificate folder of the node's cluster. */
    CertsFolder certs() {
        return new CertsFolder(root.resolveSibling(LocalClusterFolder.CERTS));
    }
}
