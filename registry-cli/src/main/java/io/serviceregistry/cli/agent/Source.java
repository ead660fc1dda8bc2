package io.serviceregistry.cli.agent;

/** Where definitions come from. When two define one instance, the earlier of these holds. */
public enum Source {
    FILE,
    DOCKER,
    API
}
