package io.serviceregistry.node.boot;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.time.SystemClock;
import java.nio.file.InvalidPathException;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the configuration of a running replica again, because a restore changes {@code cluster.id}. An operator may be in the middle of that
 * change, so it ignores an invalid file, and one whose certificates are not installed yet. Not thread-safe.
 */
final class ReplicaConfigReloader {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaConfigReloader.class);

    private final Supplier<NodeConfig> configuration;
    private String lastNewId = "";
    private String lastProblem = "";

    ReplicaConfigReloader(Supplier<NodeConfig> configuration) {
        this.configuration = configuration;
    }

    /** Returns the configuration if a replica can start with it. */
    Optional<NodeConfig> findUsable() {
        return findUsable(config -> true);
    }

    /**
     * Returns a usable configuration with another {@code cluster.id}, if the previous call has read that id too. The first part of a file
     * that is being written may be valid, but lack the settings for TLS or access control.
     */
    Optional<NodeConfig> findWithOtherCluster(String currentId) {
        Optional<NodeConfig> found =
                findUsable(config -> !config.cluster().configuredId().equals(currentId));
        String previousId = lastNewId;
        lastNewId = found.map(config -> config.cluster().configuredId()).orElse("");
        return lastNewId.equals(previousId) ? found : Optional.empty();
    }

    private Optional<NodeConfig> findUsable(Predicate<NodeConfig> isWanted) {
        try {
            NodeConfig config = configuration.get();
            if (!isWanted.test(config)) {
                return Optional.empty();
            }
            if (config.node().replica().isEmpty()) {
                return ignore("node.role has changed, which requires a restart of the process");
            }
            SecurityCheck.require(config);
            var unused = new NodeTls(config, new SystemClock());
            lastProblem = "";
            return Optional.of(config);
        } catch (ConfigException | StartException | InvalidPathException e) {
            return ignore(String.valueOf(e.getMessage()));
        }
    }

    private Optional<NodeConfig> ignore(String problem) {
        if (!problem.equals(lastProblem)) {
            LOG.warn("This replica keeps its previous configuration: {}", problem);
        }
        lastProblem = problem;
        return Optional.empty();
    }
}
