package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Scope;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.state.Service;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.watch.ChangeHistory;
import io.serviceregistry.node.watch.WatchHub;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Whole views, for a door that keeps an index of its own and shows of it what a caller's rights allow. Thread-safe, never blocks. */
public final class CatalogReads {
    private final Reads reads;
    private final WatchHub hub;

    CatalogReads(Reads reads, WatchHub hub) {
        this.reads = reads;
        this.hub = hub;
    }

    /** Calls the listener whenever {@link #current} or {@link #findChanges} may have another result. It must not block or throw. */
    public void onChange(Runnable listener) {
        hub.addListener(listener);
    }

    /** A view with the caller's rights in it; throws and completes as {@link Discovery} does. */
    public CompletableFuture<ReadView> view(Caller caller, ReadOptions read, Need... needs) {
        return reads.view(reads.admission().admitRead(caller, Action.READ, read, needs), read);
    }

    /** A linearizable view for an owner who is about to write. Of the budget for renewals, which no lookup can use up. */
    public CompletableFuture<ReadView> viewToWrite(Caller caller, String namespace) {
        Pass pass = reads.admission().admit(caller, Action.RENEW, Need.of(Verb.REGISTER, Scope.somethingIn(namespace)));
        return reads.view(pass, ReadOptions.LINEARIZABLE);
    }

    /**
     * What this node has, to keep an index current. No caller is answered without a {@link #view} of his own.
     *
     * @throws NotServingException while the state is found wrong
     */
    public CatalogView current() {
        reads.admission().requireRightState();
        return reads.admission().view();
    }

    /** As {@link ChangeHistory#findBetween}. */
    public Optional<List<ChangeSet>> findChanges(long afterRevision, long toRevision) {
        return hub.history().findBetween(afterRevision, toRevision);
    }

    /** All instances of a namespace, by service and id. */
    public static Stream<InstanceView> instances(CatalogView view, String namespace) {
        return view.services(namespace, "", Integer.MAX_VALUE).stream()
                .flatMap(service -> view.views(service).stream());
    }

    /** When an instance of a service last changed or left; 0 while the service has none. */
    public static long modifiedRevision(CatalogView view, ServiceKey service) {
        return view.findService(service).map(Service::modifiedRevision).orElse(0L);
    }

    /** When rights last changed. */
    public static long rightsRevision(CatalogView view) {
        return view.image().access().revision();
    }
}
