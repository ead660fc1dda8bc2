package io.serviceregistry.node.api.view;

import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.feed.ChangeLogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.feed.ChangeSubscription;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The catalog of one cluster, as protocols read it: authorized views, and the changes between them. The local catalog implements it, and
 * a mirror of a remote cluster could. Thread-safe and non-blocking.
 */
public interface CatalogReadSource {

    /**
     * Admits a read, and returns a view at the requested consistency with the caller's permissions. Throws or fails the future if the
     * caller lacks one of the required permissions, exceeds its rate limit, or the consistency cannot be met.
     */
    CompletableFuture<AuthorizedReadView> view(
            ApiCaller caller, ReadConsistencyParameters read, RequiredPermission... needs);

    /** Like {@link #view}, for a client that is about to register or renew. Uses the renewal rate limit, which lookups cannot exhaust. */
    CompletableFuture<AuthorizedReadView> viewToWrite(
            ApiCaller caller, ReadConsistencyParameters read, RequiredPermission... needs);

    /** Returns a view of the services of a namespace that the caller may discover, and of their recent changes. */
    default CompletableFuture<AuthorizedNamespaceView> namespace(
            ApiCaller caller, String namespace, ReadConsistencyParameters read) {
        return view(caller, read, RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.anyServiceIn(namespace)))
                .thenApply(from -> new AuthorizedNamespaceView(from, namespace, history()));
    }

    /** Subscribes to all changes, without authorization. Responses must be authorized through {@link #view}. */
    ChangeSubscription subscribe(ChangeSubscriber subscriber, Executor executor);

    /** Returns the recent changes, without authorization. */
    ChangeLogView history();

    /** Returns false while this catalog and data derived from it must not be used, as when the node's state has diverged. */
    boolean isAvailable();

    /** Adds a listener that runs when {@link #isAvailable} may have changed. It must not block or throw. The returned task removes it. */
    Runnable onAvailabilityChange(Runnable listener);
}
