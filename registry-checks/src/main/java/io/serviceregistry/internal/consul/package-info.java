/** Reads Consul's service and check definitions for the node and the agent. Not API. */
@NullMarked
package io.serviceregistry.internal.consul;

import org.jspecify.annotations.NullMarked;
