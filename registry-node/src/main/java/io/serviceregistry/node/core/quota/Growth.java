package io.serviceregistry.node.core.quota;

/** The kind of a write that adds bytes, which determines whether it may use the reserve above a limit. */
public enum Growth {
    /** Adds an instance, a key, or an override that applies to no instance. Rejected at the limit. */
    NEW_DATA,
    /** Keeps running systems working and operable, such as an update, a drain, a lock or a grant. Rejected at the end of the reserve. */
    UPKEEP
}
