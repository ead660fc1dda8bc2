package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import java.util.List;
import java.util.function.Supplier;

/**
 * The cluster members according to the Raft log, or the configured members while the log has none. Thread-safe and non-blocking.
 *
 * @param logged supplies the members in the log; must return the same list instance until they change
 */
public record RaftTopology(ClusterConfig configured, Supplier<List<ClusterMember>> logged) implements ClusterTopology {
    @Override
    public String id() {
        return configured.id();
    }

    @Override
    public String configuredId() {
        return configured.configuredId();
    }

    @Override
    public List<ClusterMember> members() {
        List<ClusterMember> now = logged.get();
        return now.isEmpty() ? configured.members() : now;
    }
}
