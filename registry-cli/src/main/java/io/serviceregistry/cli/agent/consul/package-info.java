/**
 * The agent's replacement of a Consul agent. Like that agent, it owns the services and checks of one Consul node, runs the checks, and
 * keeps the catalog in line with this local state. None of these classes is loaded unless the feature is enabled.
 */
@NullMarked
package io.serviceregistry.cli.agent.consul;

import org.jspecify.annotations.NullMarked;
