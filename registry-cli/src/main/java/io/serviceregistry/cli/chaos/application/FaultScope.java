package io.serviceregistry.cli.chaos.application;

/** How many of the application's containers one fault hits. */
public enum FaultScope {
    /** One container. */
    REPLICA,
    /** All named containers whose instances are in one zone. */
    ZONE
}
