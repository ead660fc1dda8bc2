package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.feed.ChangeFeed;
import io.serviceregistry.node.feed.ChangeLogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.feed.ChangeSubscription;
import io.serviceregistry.node.watch.WatchHub;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The catalog of this node's own cluster. */
public final class LocalCatalogSource implements CatalogReadSource {

    private final AuthorizedCatalogReader reads;
    private final ChangeFeed feed;
    private final WatchHub hub;

    public LocalCatalogSource(
            ConsistentViewProvider consistency, AdmissionControl admission, ChangeFeed feed, WatchHub hub) {
        this.reads = new AuthorizedCatalogReader(consistency, admission);
        this.feed = feed;
        this.hub = hub;
    }

    @Override
    public CompletableFuture<AuthorizedReadView> view(
            ApiCaller caller, ReadConsistencyParameters read, RequiredPermission... needs) {
        read.check("read");
        return reads.view(reads.admission().admitRead(caller, ApiRequestKind.READ, read, needs), read);
    }

    @Override
    public CompletableFuture<AuthorizedReadView> viewToWrite(
            ApiCaller caller, ReadConsistencyParameters read, RequiredPermission... needs) {
        return reads.view(reads.admission().admit(caller, ApiRequestKind.RENEW, needs), read);
    }

    @Override
    public ChangeSubscription subscribe(ChangeSubscriber subscriber, Executor executor) {
        return feed.subscribe(subscriber, executor);
    }

    @Override
    public ChangeLogView history() {
        return hub.history();
    }

    @Override
    public boolean isAvailable() {
        return !reads.admission().isDiverged();
    }

    @Override
    public Runnable onAvailabilityChange(Runnable listener) {
        hub.addStateListener(listener);
        return () -> hub.removeStateListener(listener);
    }
}
