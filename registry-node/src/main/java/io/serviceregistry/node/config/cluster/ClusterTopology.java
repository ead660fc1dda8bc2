package io.serviceregistry.node.config.cluster;

import java.util.List;
import java.util.Optional;

/** The id and the current members of a cluster. Thread-safe and non-blocking. */
public interface ClusterTopology {
    String id();

    /**
     * Returns the configured {@code cluster.id}. Unlike {@link #id}, it stays the same after a disaster recovery, so certificates and other
     * registries identify the cluster by it.
     */
    default String configuredId() {
        return id();
    }

    /** Returns the voting members, ordered by id. During a membership change, the previous voters are included. */
    List<ClusterMember> members();

    /** Returns false if responses must not contain the members' gRPC addresses, because released clients would move there. */
    default boolean advertisesMembers() {
        return true;
    }

    default Optional<ClusterMember> find(String memberId) {
        for (ClusterMember member : members()) {
            if (member.id().equals(memberId)) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }
}
