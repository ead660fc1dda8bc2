package io.serviceregistry.client;

/** The result of renewing one lease. */
public enum RenewalStatus {
    /** The lease was extended by its TTL. */
    RENEWED,
    /** The lease had expired, and is now valid again. */
    RECOVERED,
    /** A newer registration has replaced the lease. The caller is permanently fenced and must not re-register automatically. */
    REPLACED,
    /** The lease was removed or never granted. Register again with {@link RegisterCondition#previousLease}. */
    UNKNOWN,
    /** A renewal result added in a newer registry version than this client library supports. */
    UNRECOGNIZED,
    /** The lease was not renewed, because the caller lacks the REGISTER permission on its service. */
    DENIED
}
