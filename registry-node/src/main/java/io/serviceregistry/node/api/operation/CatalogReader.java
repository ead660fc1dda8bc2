package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.request.AccessTicket;
import io.serviceregistry.node.api.request.ApiAction;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadParameters;
import io.serviceregistry.node.api.view.ReadView;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.watch.WatchHistory;
import io.serviceregistry.node.watch.WatchHub;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Provides whole catalog views to protocol servers that maintain their own index and filter it by the caller's permissions. Thread-safe and
 * non-blocking.
 */
public final class CatalogReader {
    private final AuthorizedReader reads;
    private final WatchHub hub;

    CatalogReader(AuthorizedReader reads, WatchHub hub) {
        this.reads = reads;
        this.hub = hub;
    }

    /** Calls the listener whenever {@link #current} or {@link #findChanges} may have another result. It must not block or throw. */
    public void onChange(Runnable listener) {
        hub.addListener(listener);
    }

    /** Returns a catalog view with the caller's permissions. Fails like the methods of {@link DiscoveryOperations}. */
    public CompletableFuture<ReadView> view(ApiCaller caller, ReadParameters read, RequiredPermission... needs) {
        return reads.view(reads.admission().admitRead(caller, ApiAction.READ, read, needs), read);
    }

    /** Returns a linearizable view for a client about to register. Uses the renewal rate limit, which lookups cannot exhaust. */
    public CompletableFuture<ReadView> viewToWrite(ApiCaller caller, String namespace) {
        AccessTicket ticket = reads.admission()
                .admit(
                        caller,
                        ApiAction.RENEW,
                        RequiredPermission.of(AccessVerb.REGISTER, AccessScope.anyServiceIn(namespace)));
        return reads.view(ticket, ReadParameters.LINEARIZABLE);
    }

    /**
     * Returns this node's current view without authorization, for updating an index. Responses must be authorized through {@link #view}.
     *
     * @throws NotServingException if this node's state has diverged
     */
    public CatalogView current() {
        reads.admission().requireNotDiverged();
        return reads.admission().view();
    }

    /** Returns the changes between two revisions; see {@link WatchHistory#findBetween}. */
    public Optional<List<ChangeSet>> findChanges(long afterRevision, long toRevision) {
        return hub.history().findBetween(afterRevision, toRevision);
    }

    /** Returns all instances of a namespace, sorted by service and instance id. */
    public static Stream<InstanceView> instances(CatalogView view, String namespace) {
        return view.services(namespace, "", Integer.MAX_VALUE).stream()
                .flatMap(service -> view.views(service).stream());
    }

    /** Returns the revision at which an instance of the service last changed or was removed, or 0 if the service has no instances. */
    public static long modifiedRevision(CatalogView view, ServiceKey service) {
        return view.findService(service).map(Service::modifiedRevision).orElse(0L);
    }

    /** Returns the revision at which permissions last changed. */
    public static long permissionsRevision(CatalogView view) {
        return view.image().access().revision();
    }
}
