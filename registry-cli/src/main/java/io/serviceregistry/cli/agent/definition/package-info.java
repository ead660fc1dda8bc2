/**
 * What an agent is told to register and check. Files, requests and labels all go through one reader, which names the line and the
 * rule of a mistake. {@code cluster-config/agent/reference.yaml} describes the format.
 */
@NullMarked
package io.serviceregistry.cli.agent.definition;

import org.jspecify.annotations.NullMarked;
