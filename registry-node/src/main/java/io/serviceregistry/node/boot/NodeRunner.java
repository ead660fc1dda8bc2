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
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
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

    /** How often a replica that is not ready reads its configuration file. */
    private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(2);

    private record Restart(String reason, NodeConfig config) {}

    private final Supplier<NodeConfig> configuration;
    private final FaultHandler faults;
    private final FatalExceptionHandler uncaught;
    private final ClusterLineage lineage = new ClusterLineage();
    private final BlockingQueue<String> replacement = new ArrayBlockingQueue<>(1);
    private volatile @Nullable Node running;
    private @Nullable NodeConfig started;

    /** @param configuration reads the configuration file again */
    NodeRunner(Supplier<NodeConfig> configuration, FaultHandler faults, FatalExceptionHandler uncaught) {
        this.configuration = configuration;
        this.faults = faults;
        this.uncaught = uncaught;
    }

    void start(NodeConfig config) throws StartException {
        started = config;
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
        Restart restart = awaitRestart(Objects.requireNonNull(started));
        String reason = restart.reason();
        LOG.warn("Discarding the state of this replica and restarting it, because {}", reason);
        Optional<String> timedOut = stop();
        if (timedOut.isPresent()) {
            throw new StartException(ExitCode.REPLICA_REJECTED, reason + ", and the restart failed: " + timedOut.get());
        }
        running = null; // The heap may be too small for two states.
        replacement.clear(); // The former node has repeated its report until it stopped.
        ReplicaDataDirectory.discardCache(restart.config());
        uncaught.restarting();
        start(restart.config());
    }

    /** See {@link Node#stop}. Does nothing while the node is starting or waiting to join the cluster. */
    Optional<String> stop() {
        uncaught.shuttingDown();
        Node node = running;
        return node == null ? Optional.empty() : node.stop();
    }

    /**
     * Waits until the replica reports a replacement, or is not ready and has a new {@code cluster.id} in its file. The report alone is not
     * enough: it may precede the change of the file, and with TLS, a replica cannot connect to a cluster with another id.
     */
    private Restart awaitRestart(NodeConfig current) throws InterruptedException {
        if (current.node().replica().isEmpty()) {
            return new Restart(replacement.take(), current);
        }
        ReplicaConfigReloader reloader = new ReplicaConfigReloader(configuration);
        while (true) {
            String reason = replacement.poll(RELOAD_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
            if (reason != null) {
                return new Restart(reason, reloader.findUsable().orElse(current));
            }
            Optional<NodeConfig> changed = Objects.requireNonNull(running).isReady()
                    ? Optional.empty()
                    : reloader.findWithOtherCluster(current.cluster().configuredId());
            if (changed.isPresent()) {
                return new Restart(
                        "its cluster.id is now " + changed.get().cluster().configuredId(), changed.get());
            }
        }
    }

    private void onFault(FaultKind kind, String message, @Nullable Throwable cause) {
        if (kind == FaultKind.CLUSTER_REPLACED) {
            var unused = replacement.offer(message);
        } else {
            faults.onFault(kind, message, cause);
        }
    }
}
