/**
 * The door for clients of Consul's HTTP API, and the bridge to a running Consul. A {@code Registration} turns Consul's words into an
 * instance and a {@code Listing} turns any instance back; the {@code Catalog} finds instances by Consul's names. Written from Consul's public
 * documentation, its answers and recordings of its clients.
 */
@NullMarked
package io.serviceregistry.node.consul;

import org.jspecify.annotations.NullMarked;
