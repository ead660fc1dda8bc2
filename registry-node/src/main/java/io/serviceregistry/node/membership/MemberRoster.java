package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.config.ClusterConfig;
import io.serviceregistry.node.config.Member;
import java.util.List;
import java.util.function.Supplier;

/**
 * The members as the log has them; as they are configured while this node knows of no others. Thread-safe, does not block.
 *
 * @param logged gives the same list for as long as nothing changes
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
