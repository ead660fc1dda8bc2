package io.serviceregistry.cli.chaos.application;

/** What happens to the application while the registry is unavailable. */
public enum OutageEvent {
    NOTHING,
    /** Containers that were stopped before the outage start. */
    START,
    /** Containers are killed. */
    KILL
}
