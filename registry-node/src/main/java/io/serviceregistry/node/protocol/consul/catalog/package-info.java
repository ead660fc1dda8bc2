/** The registry's state indexed by Consul's names, with the permission filters, blocking queries and TTL check timers that depend on it. */
@NullMarked
package io.serviceregistry.node.protocol.consul.catalog;

import org.jspecify.annotations.NullMarked;
