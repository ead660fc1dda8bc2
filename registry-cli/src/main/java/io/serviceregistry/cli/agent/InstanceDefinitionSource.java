package io.serviceregistry.cli.agent;

/** The origin of an instance definition. If two sources define the same instance, the one declared first here wins. */
public enum InstanceDefinitionSource {
    FILE,
    DOCKER,
    API
}
