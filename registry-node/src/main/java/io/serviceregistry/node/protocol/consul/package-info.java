/**
 * An implementation of Consul's HTTP API for service discovery, on top of the registry. The classes here route and handle requests;
 * {@code model} maps Consul's data to and from instances, and {@code catalog} finds instances by Consul's names. Based on Consul's public
 * documentation, its responses, and recorded requests of its clients.
 */
@NullMarked
package io.serviceregistry.node.protocol.consul;

import org.jspecify.annotations.NullMarked;
