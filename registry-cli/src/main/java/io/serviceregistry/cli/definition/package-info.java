/**
 * Reads the definitions of instances and their health checks, for the agent and for {@code registryctl apply}. Files, API requests and
 * container labels all use one parser, which reports the line and the violated rule of each error.
 * {@code cluster-config/agent/reference.yaml} describes the format.
 */
@NullMarked
package io.serviceregistry.cli.definition;

import org.jspecify.annotations.NullMarked;
