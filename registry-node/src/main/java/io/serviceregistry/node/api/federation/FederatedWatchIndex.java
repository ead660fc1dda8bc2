package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.federation.FederationChange;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.watch.WatchHub;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The open federated watches, which it notifies of the changes that may move or close them. Thread-safe and non-blocking. */
final class FederatedWatchIndex {
    private final CatalogReadSource local;
    private final WatchHub hub;
    private final Set<FederatedWatch> all = ConcurrentHashMap.newKeySet();
    private final Map<ServiceKey, Set<FederatedWatch>> withFailover = new ConcurrentHashMap<>();
    private boolean subscribed;

    FederatedWatchIndex(CatalogReadSource local, WatchHub hub) {
        this.local = local;
        this.hub = hub;
    }

    void add(FederatedWatch watch) {
        subscribeOnce();
        all.add(watch);
        watch.failoverService()
                .ifPresent(service -> withFailover.compute(service, (key, watches) -> {
                    Set<FederatedWatch> extended = watches == null ? ConcurrentHashMap.newKeySet() : watches;
                    extended.add(watch);
                    return extended;
                }));
    }

    void remove(FederatedWatch watch) {
        all.remove(watch);
        watch.failoverService()
                .ifPresent(service -> withFailover.computeIfPresent(service, (key, watches) -> {
                    watches.remove(watch);
                    return watches.isEmpty() ? null : watches;
                }));
    }

    /** Notifies the watches with failover of the services that have changed in any cluster. */
    void onChanges(List<ChangeSet> changes) {
        if (!withFailover.isEmpty()) {
            changes.stream()
                    .flatMap(set -> set.changes().stream())
                    .map(change -> change.key().service())
                    .distinct()
                    .forEach(service ->
                            withFailover.getOrDefault(service, Set.of()).forEach(FederatedWatch::recheck));
        }
    }

    void recheck(String namespace) {
        all.stream().filter(watch -> watch.namespace().equals(namespace)).forEach(FederatedWatch::recheck);
    }

    void recheckAll() {
        all.forEach(FederatedWatch::recheck);
    }

    /** Subscribes to the local changes with the first watch, so that a node without such watches does no work for them. */
    private synchronized void subscribeOnce() {
        if (!subscribed) {
            subscribed = true;
            hub.addStateListener(() -> hub.closeCause().ifPresent(cause -> all.forEach(watch -> watch.end(cause))));
            var unused = local.subscribe(new LocalChanges(), hub.pool());
        }
    }

    private final class LocalChanges implements ChangeSubscriber {
        private long permissionsRevision;

        @Override
        public boolean accepts(ChangeSet changes) {
            return !all.isEmpty();
        }

        @Override
        public void onChanges(List<ChangeSet> changes, CatalogView view) {
            boolean homesMayHaveChanged = changes.stream()
                    .anyMatch(set -> !set.events(FederationChange.class).isEmpty());
            if (view.permissionsRevision() == permissionsRevision && !homesMayHaveChanged) {
                FederatedWatchIndex.this.onChanges(changes);
            } else {
                onReset(view);
            }
        }

        @Override
        public void onReset(CatalogView view) {
            permissionsRevision = view.permissionsRevision();
            recheckAll();
        }
    }
}
