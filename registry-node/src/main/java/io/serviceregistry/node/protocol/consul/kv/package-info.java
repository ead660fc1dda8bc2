/**
 * Consul's KV store, transactions, sessions and user events, on top of the registry's own keys and sessions. Used unless a bridge
 * forwards them. Where Consul reports an invalid request with status 500, these classes do too, because clients such as Patroni match on it.
 */
@NullMarked
package io.serviceregistry.node.protocol.consul.kv;

import org.jspecify.annotations.NullMarked;
