package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.error.ClusterNotMirroredException;
import io.serviceregistry.node.api.operation.AuthorizedCatalogReader;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.feed.ChangeLogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.feed.ChangeSubscription;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Stands in for a mirror that does not exist. It fails a read only after authorizing it, so that the error reveals nothing to others. */
record UnknownCatalogSource(AuthorizedCatalogReader reads, ClusterNotMirroredException error)
        implements CatalogReadSource {
    @Override
    public CompletableFuture<AuthorizedReadView> view(
            ApiCaller caller, ReadConsistencyParameters read, RequiredPermission... needs) {
        MirrorCatalogSource.check(read);
        return reads.federated(caller, ApiRequestKind.READ, needs)
                .thenCompose(authorized -> CompletableFuture.failedFuture(error));
    }

    @Override
    public CompletableFuture<AuthorizedReadView> viewToWrite(
            ApiCaller caller, ReadConsistencyParameters read, RequiredPermission... needs) {
        return view(caller, ReadConsistencyParameters.LOCAL, needs);
    }

    @Override
    public ChangeSubscription subscribe(ChangeSubscriber subscriber, Executor executor) {
        throw error;
    }

    @Override
    public ChangeLogView history() {
        throw error;
    }

    @Override
    public boolean isAvailable() {
        return false;
    }

    @Override
    public Runnable onAvailabilityChange(Runnable listener) {
        return () -> {};
    }
}
