package io.serviceregistry.node.boot;

import io.serviceregistry.node.boot.threads.FatalExceptionHandler;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.datadir.ClusterRecovery;
import io.serviceregistry.node.datadir.ReplicaDataDirectory;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.replica.ClusterLineage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the node of a process. If the cluster of a replica is replaced, it stops that node and starts a new one. The two share no state,
 * cache, watch or connection, so nothing of the former cluster can appear in a response of the new one.
 *
 * <p>The main thread calls all methods except {@link #stop}.
 */
final class NodeRunner {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRunner.class);

    /** See {@link ClusterJoiner#await}. An embedded node does not listen, because its cluster never grows. */
    private static final Duration LISTEN_TIME = Duration.ofSeconds(1);

    private final Supplier<NodeConfig> configuration;
    private final FaultHandler faults;
    private final FatalExceptionHandler uncaught;
    private final ClusterLineage lineage = new ClusterLineage();
    private final BlockingQueue<String> replacement = new ArrayBlockingQueue<>(1);
    private volatile @Nullable Node running;

    /** @param configuration reads the configuration file again */
    NodeRunner(Supplier<NodeConfig> configuration, FaultHandler faults, FatalExceptionHandler uncaught) {
        this.configuration = configuration;
        this.faults = faults;
        this.uncaught = uncaught;
    }

    void start(NodeConfig config) throws StartException {
        try {
            running = new NodeStartup(config, this::onFault, NodeTestHooks.STANDARD, lineage).run(LISTEN_TIME);
        } catch (StartException e) {
            if (!(e.getCause() instanceof RecoveredClusterException recovered)) {
                throw e;
            }
            ClusterRecovery.adopt(config, recovered.clusterId());
            running = Node.start(configuration.get(), faults);
        }
    }

    /** Blocks until the cluster of a replica is replaced, and then restarts the replica. Never returns on a voter. */
    void restartOnceReplaced() throws StartException, InterruptedException {
        String reason = replacement.take();
        LOG.warn("Discarding the state of this replica and restarting it, because {}", reason);
        Optional<String> timedOut = stop();
        if (timedOut.isPresent()) {
            throw new StartException(ExitCode.REPLICA_REJECTED, reason + ", and the restart failed: " + timedOut.get());
        }
        running = null; // The heap may be too small for two states.
        replacement.clear(); // The former node has repeated its report until it stopped.
        NodeConfig config = configuration.get(); // A restore changes cluster.id.
        if (config.node().replica().isEmpty()) {
            throw new StartException(ExitCode.REPLICA_REJECTED, reason + ", and node.role has changed");
        }
        ReplicaDataDirectory.discardCache(config);
        uncaught.restarting();
        start(config);
    }

    /** See {@link Node#stop}. Does nothing while the node is starting or waiting to join the cluster. */
    Optional<String> stop() {
        uncaught.shuttingDown();
        Node node = running;
        return node == null ? Optional.empty() : node.stop();
    }

    private void onFault(FaultKind kind, String message, @Nullable Throwable cause) {
        if (kind == FaultKind.CLUSTER_REPLACED) {
            var unused = replacement.offer(message);
        } else {
            faults.onFault(kind, message, cause);
        }
    }
}
