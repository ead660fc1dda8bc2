package io.serviceregistry.node.core.quota;

/** The kind of a write that adds bytes, which determines whether it may use the reserve above a limit. */
public enum Growth {
    /** Adds an instance, a key, or an override that applies to no instance. Rejected at the limit. */
    NEW_DATA,
    /** Enlarges an instance or a value, or adds a session, a claim, a key of a session, or an instance that names a previous lease. Rejected at half of the reserve. */
    ACTIVITY,
    /** A drain or another override of existing instances, a grant, or an instance that returns after the registry removed it. Rejected at the end of the reserve. */
    UPKEEP
}
