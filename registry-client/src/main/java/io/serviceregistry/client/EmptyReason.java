package io.serviceregistry.client;

/** The reason why a lookup returned no instances. */
public enum EmptyReason {
    /** The service has no instances: none was ever registered, or the last one was removed. */
    NO_SUCH_SERVICE,
    /** The leases of all instances that match the selector have expired. */
    ALL_LAPSED,
    /** Every instance that matches the selector and has a valid lease is draining or out of service. */
    ALL_DRAINING,
    /** The service has instances, but none matches the query. */
    FILTERED_OUT,
    /** A reason for an empty result, added in a newer registry version than this client library supports. */
    UNRECOGNIZED
}
