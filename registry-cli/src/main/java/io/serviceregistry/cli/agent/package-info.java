/**
 * The agent, which registers and health-checks services that have no registry client of their own. Definition files, the agent's API and
 * Docker provide the desired instances, and each tick of the {@link io.serviceregistry.cli.agent.Agent} reconciles the registry with them.
 * The client library handles lease renewals and outages.
 */
@NullMarked
package io.serviceregistry.cli.agent;

import org.jspecify.annotations.NullMarked;
