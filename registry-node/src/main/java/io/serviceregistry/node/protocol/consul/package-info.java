/**
 * An implementation of Consul's HTTP API on top of the registry. The classes here route and handle requests;
 * {@code model} maps Consul's data to and from instances, {@code catalog} finds instances by Consul's names, and {@code kv} serves keys,
 * sessions and events. Based on Consul's public documentation, its responses, and recorded requests of its clients.
 */
@NullMarked
package io.serviceregistry.node.protocol.consul;

import org.jspecify.annotations.NullMarked;
