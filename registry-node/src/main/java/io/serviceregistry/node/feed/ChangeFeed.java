package io.serviceregistry.node.feed;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Publishes the catalog changes of one node to its subscribers. One thread publishes; any thread may subscribe.
 *
 * <p>Publishing only queues the changes for each {@link ChangeSubscription}, so a subscriber that is slow or fails affects neither the
 * publishing thread nor the other subscribers.
 */
public final class ChangeFeed {

    private final Supplier<CatalogView> views;
    private final List<ChangeSubscription> subscriptions = new CopyOnWriteArrayList<>();

    /** Creates a feed without subscribers. {@code views} supplies the latest catalog view. */
    public ChangeFeed(Supplier<CatalogView> views) {
        this.views = views;
    }

    /**
     * Adds a subscriber for all later changes. If the catalog may not be empty, call {@link ChangeSubscription#reset} to start from a view.
     *
     * @param executor runs the callbacks. A direct executor runs them on the apply thread, and is only for callbacks that never block
     */
    public ChangeSubscription subscribe(ChangeSubscriber subscriber, Executor executor) {
        ChangeSubscription subscription = new ChangeSubscription(subscriber, executor, views, subscriptions::remove);
        subscriptions.add(subscription);
        return subscription;
    }

    /** Publishes change sets in revision order. The latest view must be at the revision of the last one. */
    public void publish(List<ChangeSet> changes) {
        CatalogView view = views.get();
        subscriptions.forEach(subscription -> subscription.offer(changes, view));
    }

    /** Resets all subscribers, after the latest view was replaced without change sets. */
    public void reset() {
        subscriptions.forEach(ChangeSubscription::reset);
    }
}
