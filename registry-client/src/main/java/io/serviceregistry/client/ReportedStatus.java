package io.serviceregistry.client;

/** The status that an instance reports about itself. Callers see the {@link EffectiveStatus}. */
public enum ReportedStatus {
    /** The instance is not ready for requests yet. */
    STARTING,
    /** The instance is ready for requests. */
    UP,
    /** The instance is running, but cannot serve requests. */
    DOWN,
    /** The registrant has taken the instance out of service. */
    OUT_OF_SERVICE,
    /** The instance is finishing its in-flight requests and accepts no new ones. */
    DRAINING,
    /** A reported status added in a newer registry version than this client library supports. Never sent to the registry. */
    UNRECOGNIZED
}
