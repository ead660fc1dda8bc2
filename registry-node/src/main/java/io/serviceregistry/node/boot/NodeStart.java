package io.serviceregistry.node.boot;

import io.serviceregistry.node.auth.Auth;
import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.connection.Rooms;
import io.serviceregistry.node.directory.DataDirectory;
import io.serviceregistry.node.directory.StartFailures;
import io.serviceregistry.node.door.Listener;
import io.serviceregistry.node.door.PortInUseException;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.membership.Membership;
import io.serviceregistry.node.membership.Phase;
import io.serviceregistry.node.raft.SnapshotPreload;
import io.serviceregistry.node.time.SystemClock;
import io.serviceregistry.node.tls.Tls;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a node: opens the data directory, waits to bootstrap or join if the directory is empty, and maps failures to exit codes. */
final class NodeStart {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final NodeConfig config;
    private final FaultHandler faults;
    private final NodeParts parts;

    NodeStart(NodeConfig config, FaultHandler faults, NodeParts parts) {
        this.config = config;
        this.faults = faults;
        this.parts = parts;
    }

    /** See {@link Node#start}. */
    Node run() throws StartException {
        config.warnings().forEach(LOG::warn);
        Tls tls = new Tls(config, new SystemClock());
        if (tls.status().plaintextBeyondLoopback()) {
            LOG.warn(
                    "tls.mode is {}: this node accepts plaintext on a non-loopback address, so anyone who can"
                            + " reach its ports can read and modify all data",
                    tls.mode().word());
        }
        DataDirectory directory = DataDirectory.open(
                config.node().dataDir(), config.cluster().id(), config.node().id());
        Node node = null;
        try {
            SnapshotPreload preload = SnapshotPreload.start(
                    directory.raft(),
                    config.cluster().id(),
                    NodeThreads.once(config.node().id() + "-preload"));
            // Must follow the creation of the data directory, which may contain the audit log.
            Auth auth = Auth.of(config.auth(), config.budget(), config.audit(), new SystemClock());
            Membership membership = membership(directory);
            requireFreePorts(tls);
            Lobby lobby = new Lobby(config, tls, membership, parts.supportedLevel());
            try {
                if (membership.phase() == Phase.NEW) {
                    lobby.await();
                }
                node = new Node(config, tls, auth, faults, directory, membership, preload, parts);
            } finally {
                lobby.close();
            }
            node.startParts();
            return node;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            abandon(node, directory);
            throw new StartException(ExitCode.START_FAILED, "the node was stopped before it joined the cluster", e);
        } catch (StartException e) {
            abandon(node, directory);
            throw e;
        } catch (PortInUseException e) {
            abandon(node, directory);
            throw new StartException(ExitCode.PORT_BUSY, String.valueOf(e.getMessage()), e);
        } catch (IOException | RuntimeException e) {
            abandon(node, directory);
            throw StartFailures.explain(config, e);
        }
    }

    private Membership membership(DataDirectory directory) throws StartException, IOException {
        Membership membership = new Membership(
                config.node().id(),
                config.cluster().members().stream().map(Member::id).toList(),
                directory.membership());
        if (membership.phase() == Phase.REMOVED) {
            throw new StartException(
                    ExitCode.REMOVED,
                    "node.data-dir: " + config.node().dataDir() + " belongs to a node that was removed from the cluster"
                            + " (to add it again, empty the directory, start the node, and run registryctl members add "
                            + config.node().id() + ')');
        }
        return membership;
    }

    /**
     * Fails early if a port is in use. The servers start after Raft, so the node would otherwise bootstrap or join a cluster and then exit.
     */
    private void requireFreePorts(Tls tls) throws PortInUseException, IOException {
        for (Listener listener : Listener.all(config, tls, Rooms.of(config, new SystemClock()))) {
            listener.requireFree();
        }
    }

    private static void abandon(@Nullable Node node, DataDirectory directory) {
        if (node != null) {
            var unused = node.stop();
        } else {
            closeQuietly(directory);
        }
    }

    static void closeQuietly(DataDirectory directory) {
        try {
            directory.close();
        } catch (IOException e) {
            LOG.warn("Failed to unlock the data directory", e);
        }
    }
}
