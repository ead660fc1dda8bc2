/**
 * Definitions of the instances that the agent registers and health-checks. Files, API requests and container labels all use one parser,
 * which reports the line and the violated rule of each error. {@code cluster-config/agent/reference.yaml} describes the format.
 */
@NullMarked
package io.serviceregistry.cli.agent.definition;

import org.jspecify.annotations.NullMarked;
