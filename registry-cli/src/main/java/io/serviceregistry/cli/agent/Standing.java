package io.serviceregistry.cli.agent;

import io.serviceregistry.client.InstanceSpec;

/**
 * How an instance of an agent stands.
 *
 * @param spec what the agent wants the registry to know, with the latest results
 * @param place where it is defined
 * @param registration what has become of that, for people
 */
public record Standing(InstanceSpec spec, String place, String registration) {}
