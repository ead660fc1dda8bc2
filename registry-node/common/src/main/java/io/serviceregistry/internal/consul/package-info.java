/** Reads Consul's service definitions, check definitions and filters for the node and the agent. Not API. */
@NullMarked
package io.serviceregistry.internal.consul;

import org.jspecify.annotations.NullMarked;
