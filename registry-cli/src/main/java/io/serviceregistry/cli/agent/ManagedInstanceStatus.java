package io.serviceregistry.cli.agent;

import io.serviceregistry.client.InstanceSpec;

/**
 * The status of one instance managed by the agent.
 *
 * @param spec the desired spec of the instance, with the latest check results
 * @param location the location of its definition, such as a file and line
 * @param registration a human-readable description of the registration state
 */
public record ManagedInstanceStatus(InstanceSpec spec, String location, String registration) {}
