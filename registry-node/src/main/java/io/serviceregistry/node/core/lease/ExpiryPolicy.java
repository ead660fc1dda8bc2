package io.serviceregistry.node.core.lease;

/** Determines what can happen to a lease after it has expired. */
public enum ExpiryPolicy {
    /** The command that expires the lease also removes it and its owner. A lock needs this, because it may pass to another holder at once. */
    FINAL,
    /** The expired lease is kept until its owner's removal delay ends. A late renewal revives it. */
    REVIVABLE,
    /** Like {@link #REVIVABLE}, and self-preservation can also postpone the removal. */
    PRESERVABLE
}
