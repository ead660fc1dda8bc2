package io.serviceregistry.client;

/** The status of an instance as callers see it, derived from its lease, its status override, its health checks and its reported status. */
public enum EffectiveStatus {
    /** The instance is ready for requests. */
    UP,
    /** The instance is ready for requests, but a health check reports a warning. */
    WARN,
    /** The instance is not ready for requests yet. */
    STARTING,
    /** The instance accepts no new requests. */
    DRAINING,
    /** The registrant or an operator has taken the instance out of service. */
    OUT_OF_SERVICE,
    /** The instance cannot serve requests: it reported DOWN, an operator overrode its status, or a health check is critical. */
    DOWN,
    /** The lease has expired, because it was not renewed within its TTL. */
    LAPSED,
    /** An instance status added in a newer registry version than this client library supports. */
    UNRECOGNIZED;

    /** Returns true if an instance with this status should receive requests, which is the case for {@link #UP} and {@link #WARN}. */
    public boolean isHealthy() {
        return this == UP || this == WARN;
    }
}
