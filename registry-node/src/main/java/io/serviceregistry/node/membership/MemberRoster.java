package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.config.ClusterConfig;
import io.serviceregistry.node.config.Member;
import java.util.List;
import java.util.function.Supplier;

/**
 * The cluster members according to the Raft log, or the configured members while the log has none. Thread-safe and non-blocking.
 *
 * @param logged supplies the members in the log; must return the same list instance until they change
 */
public record MemberRoster(ClusterConfig configured, Supplier<List<Member>> logged) implements Cluster {
    @Override
    public String id() {
        return configured.id();
    }

    @Override
    public String configuredId() {
        return configured.configuredId();
    }

    @Override
    public List<Member> members() {
        List<Member> now = logged.get();
        return now.isEmpty() ? configured.members() : now;
    }
}
