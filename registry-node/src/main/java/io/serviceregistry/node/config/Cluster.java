package io.serviceregistry.node.config;

import java.util.List;
import java.util.Optional;

/** The cluster as it is now. Thread-safe, does not block. */
public interface Cluster {
    /** Its name. */
    String id();

    /** Returns {@code cluster.id}. Unlike {@link #id}, it outlasts a recovery, so certificates and other registries know the cluster by it. */
    default String configuredId() {
        return id();
    }

    /** Its members in the order of their ids: those that vote, and while the membership changes also those that did. */
    List<Member> members();

    /** The member of an id. */
    default Optional<Member> find(String memberId) {
        for (Member member : members()) {
            if (member.id().equals(memberId)) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }
}
