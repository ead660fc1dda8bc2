package io.serviceregistry.node.config.cluster;

import io.serviceregistry.internal.ReplicaIdSyntax;

/** The ids under which read replicas appear. No voter's id can have their prefix, so a replica never counts toward a read quorum. */
public final class ReplicaId {
    public static final String PREFIX = ReplicaIdSyntax.PREFIX;

    private ReplicaId() {}

    /** Returns the id of the replica with the given {@code node.id}. */
    public static String of(String name) {
        return PREFIX + name;
    }

    public static boolean matches(String nodeId) {
        return nodeId.startsWith(PREFIX);
    }
}
