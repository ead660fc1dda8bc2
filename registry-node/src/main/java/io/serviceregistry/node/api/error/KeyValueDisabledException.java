package io.serviceregistry.node.api.error;

/** Thrown if a request needs the key-value store, and it is disabled on this node. */
public final class KeyValueDisabledException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public KeyValueDisabledException() {
        super("the key-value store is disabled: set kv.enabled: true on every node", null, false, false);
    }
}
