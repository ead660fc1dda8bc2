/**
 * Reads and watches of the mirrors of remote clusters, and failover between clusters.
 *
 * <p>{@code FederationOperations} has one {@code MirrorCatalogSource} for each mirror, which ordinary lookups read. The history of a mirror
 * is divided into a {@code CatalogEpoch} for each reset, with a {@code WatchHub} of its own. A {@code FederatedWatch} follows one epoch at a
 * time, and moves to another one after a reset or a failover.
 */
@NullMarked
package io.serviceregistry.node.api.federation;

import org.jspecify.annotations.NullMarked;
