package io.serviceregistry.client;

/** A kind of operation that an access control {@link Rule} allows. No verb implies another. */
public enum Verb {
    /** Allows reading and watching a service. */
    DISCOVER,
    /** Allows registering, renewing, updating and deregistering the instances of a service. */
    REGISTER,
    /**
     * Allows managing the status overrides and self-preservation of a service, and reading its history. On a whole namespace it also allows
     * zone overrides, and on all namespaces membership changes and leadership transfer.
     */
    OPERATE,
    /** Allows managing grants and taking backups. Applies only to the whole registry. */
    ADMIN,
    /** A verb added in a newer registry version than this client library supports. */
    UNRECOGNIZED,
    /** Allows using and reading the locks and sessions with matching names. */
    LOCK,
    /** Allows reading and watching matching keys. */
    KV_READ,
    /** Allows writing and deleting matching keys. */
    KV_WRITE,
    /** Allows reading the history and the consumers of a service. */
    INSPECT
}
