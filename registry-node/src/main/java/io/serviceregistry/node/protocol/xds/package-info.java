/**
 * The xDS API: serves the healthy instances of services to proxyless gRPC clients and Envoy, through the state-of-the-world variant of the
 * aggregated discovery service (ADS).
 *
 * <p>{@code XdsServer} follows the change feed. Each client has an {@code XdsStream}, with one {@code XdsSubscription} for each resource type.
 * A change marks subscriptions, which then wait in the {@code FairPushQueue} and build their response from the newest state when their turn
 * comes. One thread does all of this. {@code XdsField} lists the few fields of Envoy's schema that are read and written.
 *
 * <p>{@code XdsMirrorReader} selects the clusters from which a name is read, and {@code XdsMirrorFollower} reports the changes of their mirrors.
 */
@NullMarked
package io.serviceregistry.node.protocol.xds;

import org.jspecify.annotations.NullMarked;
