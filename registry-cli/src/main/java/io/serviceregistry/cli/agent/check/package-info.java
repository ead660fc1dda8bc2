/** Runs the agent's health checks. Adds command, alias and TTL checks to the HTTP, TCP and gRPC checks of the check engine. */
@NullMarked
package io.serviceregistry.cli.agent.check;

import org.jspecify.annotations.NullMarked;
