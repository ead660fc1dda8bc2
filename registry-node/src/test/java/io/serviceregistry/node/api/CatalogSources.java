package io.serviceregistry.node.api;

import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.ConsistentViewProvider;
import io.serviceregistry.node.api.operation.LocalCatalogSource;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeFeed;
import io.serviceregistry.node.watch.WatchHub;
import io.serviceregistry.node.watch.WatchLimits;

/** Creates catalog sources for tests that do not run an engine. */
public final class CatalogSources {

    private CatalogSources() {}

    /** Returns a source that serves views, and never publishes a change. */
    public static CatalogReadSource of(ConsistentViewProvider reads, AdmissionControl admission) {
        return of(reads, admission, new ChangeFeed(CatalogSources::empty));
    }

    /** Returns a source that serves views and the changes of a feed, but no history. */
    public static CatalogReadSource of(ConsistentViewProvider reads, AdmissionControl admission, ChangeFeed feed) {
        WatchHub hub = new WatchHub(new WatchLimits(1, 1, 1), CatalogSources::empty, Runnable::run, Runnable::run);
        return new LocalCatalogSource(reads, admission, feed, hub);
    }

    private static CatalogView empty() {
        return new CatalogView(StateImage.empty());
    }
}
