package io.serviceregistry.node.core.common;

import java.util.Optional;

/** Names the namespace that stores the Consul nodes of another one. The name is a storage format. */
public final class NodeNamespace {
    private static final String PREFIX = "_consul.";

    private NodeNamespace() {}

    public static String of(String namespace) {
        return PREFIX + namespace;
    }

    /** Returns true if a name is that of the namespace, or that of its Consul nodes. */
    public static boolean belongsTo(String name, String namespace) {
        return name.equals(namespace)
                || findOwner(name).filter(namespace::equals).isPresent();
    }

    /** Returns the namespace whose nodes the given one stores, or empty if it is an ordinary namespace. */
    public static Optional<String> findOwner(String namespace) {
        return namespace.startsWith(PREFIX) ? Optional.of(namespace.substring(PREFIX.length())) : Optional.empty();
    }
}
