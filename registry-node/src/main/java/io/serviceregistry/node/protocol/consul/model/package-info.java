/** Consul's requests, services, checks and errors, and their mapping to and from registry instances. */
@NullMarked
package io.serviceregistry.node.protocol.consul.model;

import org.jspecify.annotations.NullMarked;
