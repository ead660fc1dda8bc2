package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.request.ApiAction;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadParameters;
import io.serviceregistry.node.api.view.CatalogSource;
import io.serviceregistry.node.api.view.ReadView;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.feed.ChangeFeed;
import io.serviceregistry.node.feed.ChangeHistory;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.feed.ChangeSubscription;
import io.serviceregistry.node.watch.WatchHub;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The catalog of this node's own replica. */
public final class LocalCatalogSource implements CatalogSource {

    private final AuthorizedReader reads;
    private final ChangeFeed feed;
    private final WatchHub hub;

    public LocalCatalogSource(
            ConsistentViewProvider consistency, AdmissionControl admission, ChangeFeed feed, WatchHub hub) {
        this.reads = new AuthorizedReader(consistency, admission);
        this.feed = feed;
        this.hub = hub;
    }

    @Override
    public CompletableFuture<ReadView> view(ApiCaller caller, ReadParameters read, RequiredPermission... needs) {
        read.check("read");
        return reads.view(reads.admission().admitRead(caller, ApiAction.READ, read, needs), read);
    }

    @Override
    public CompletableFuture<ReadView> viewToWrite(ApiCaller caller, ReadParameters read, RequiredPermission... needs) {
        return reads.view(reads.admission().admit(caller, ApiAction.RENEW, needs), read);
    }

    @Override
    public ChangeSubscription subscribe(ChangeSubscriber subscriber, Executor executor) {
        return feed.subscribe(subscriber, executor);
    }

    @Override
    public ChangeHistory history() {
        return hub.history();
    }

    @Override
    public boolean isAvailable() {
        return !reads.admission().isDiverged();
    }

    @Override
    public void onAvailabilityChange(Runnable listener) {
        hub.addStateListener(listener);
    }
}
