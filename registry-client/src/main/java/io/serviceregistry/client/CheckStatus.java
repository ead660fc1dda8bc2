package io.serviceregistry.client;

/** The result of a health check. */
public enum CheckStatus {
    /** The health check passes. */
    PASSING,
    /** The instance can serve requests, but needs attention. */
    WARNING,
    /** The instance cannot serve requests. */
    CRITICAL,
    /** A check result added in a newer registry version than this client library supports. Never sent to the registry. */
    UNRECOGNIZED
}
