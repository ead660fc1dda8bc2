/**
 * The change feed, which delivers the catalog changes of applied commands to every component that derives data from them.
 *
 * <p>A {@code ChangeSubscriber} subscribes to the {@code ChangeFeed}, and is called on its own executor. {@code DerivedCatalogIndex} is the
 * subscriber for an index that reads wait for. {@code ChangeLog} retains recent changes for readers that start from a past revision.
 */
@NullMarked
package io.serviceregistry.node.feed;

import org.jspecify.annotations.NullMarked;
