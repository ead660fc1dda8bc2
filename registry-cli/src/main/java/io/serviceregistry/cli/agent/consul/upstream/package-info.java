/** The agent's HTTP client for the Consul API of the registry's nodes. It finds the nodes and fails over between them. */
@NullMarked
package io.serviceregistry.cli.agent.consul.upstream;

import org.jspecify.annotations.NullMarked;
