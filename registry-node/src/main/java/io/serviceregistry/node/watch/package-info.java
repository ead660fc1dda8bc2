/**
 * Watches, which stream catalog changes to clients in revision order, with flow control per client.
 *
 * <p>{@code WatchHub} subscribes to the change feed, retains each change set in the bounded {@code ChangeLog}, and wakes each affected
 * {@code WatchSubscription}. A subscription has no queue: it reads the change log from its own position when its watcher is ready, so a slow
 * watcher costs no more than a fast one.
 */
@NullMarked
package io.serviceregistry.node.watch;

import org.jspecify.annotations.NullMarked;
