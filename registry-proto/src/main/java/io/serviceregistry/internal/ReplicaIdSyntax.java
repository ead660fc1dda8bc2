package io.serviceregistry.internal;

/** The form of the id under which a read replica is reported. */
public final class ReplicaIdSyntax {

    /** Precedes a replica's {@code node.id} wherever the registry names it. No voter's id has this prefix. */
    public static final String PREFIX = "replica:";

    private ReplicaIdSyntax() {}
}
