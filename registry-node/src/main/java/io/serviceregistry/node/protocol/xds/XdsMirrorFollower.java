package io.serviceregistry.node.protocol.xds;

import io.serviceregistry.node.api.error.ClusterNotMirroredException;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.api.view.FailoverCandidates;
import io.serviceregistry.node.api.view.FederatedCatalog;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.mirror.MirrorSet;
import io.serviceregistry.node.mirror.MirrorView;
import io.serviceregistry.node.mirror.NamespaceMirror;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reports changes of the mirrors and of the links to the {@link XdsChangeNotifier}. A mirror's changes reach only the names that may read
 * it, so a busy remote cluster does not delay the updates of local services. Confined to the xDS thread.
 */
final class XdsMirrorFollower {
    private final FederatedCatalog catalog;
    private final MirrorSet mirrors;
    private final XdsChangeNotifier changes;
    private final Executor thread;
    private final Map<CatalogReadSource, Follower> followers = new HashMap<>();
    private final AtomicBoolean refreshQueued = new AtomicBoolean();
    private List<RemoteCluster> links = List.of();
    private boolean localFirst = true;

    XdsMirrorFollower(FederatedCatalog catalog, MirrorSet mirrors, XdsChangeNotifier changes, Executor thread) {
        this.catalog = catalog;
        this.mirrors = mirrors;
        this.changes = changes;
        this.thread = thread;
    }

    /** Follows all present and future mirrors. May be called from any thread. */
    void start() {
        var unused = catalog.onMirrorsChange(this::queueRefresh);
        queueRefresh();
    }

    /** Reports a change of all services if the links, or the place of the local view in the failover order, differ from the previous call. */
    void checkLinks(AuthorizedReadView local) {
        List<RemoteCluster> now = local.view().federation().remotes();
        boolean first =
                now.isEmpty() || new FailoverCandidates(List.of(local), mirrors.maxLocalAgeMillis()).isLocalFirst();
        boolean changed = !now.equals(links) || first != localFirst;
        links = now;
        localFirst = first;
        if (changed) {
            changes.onLinksChange();
        }
    }

    private void queueRefresh() {
        if (refreshQueued.compareAndSet(false, true)) {
            thread.execute(this::refresh);
        }
    }

    private void refresh() {
        refreshQueued.set(false);
        Map<CatalogReadSource, Follower> removed = new HashMap<>(followers);
        for (NamespaceMirror mirror : mirrors.all()) {
            findSource(mirror).ifPresent(source -> {
                removed.remove(source);
                followers
                        .computeIfAbsent(source, first -> follow(source, mirror))
                        .checkFreshness();
            });
        }
        followers.keySet().removeAll(removed.keySet());
        removed.values().forEach(Follower::reportAll);
    }

    /** Returns empty if the mirror is being added or removed, in which case another refresh follows. */
    private Optional<CatalogReadSource> findSource(NamespaceMirror mirror) {
        try {
            return Optional.of(catalog.catalog(mirror.remoteName(), mirror.namespace()));
        } catch (ClusterNotMirroredException e) {
            return Optional.empty();
        }
    }

    private Follower follow(CatalogReadSource source, NamespaceMirror mirror) {
        Follower follower = new Follower(mirror.remoteName(), mirror.namespace());
        var unused = source.subscribe(follower, thread);
        return follower;
    }

    private final class Follower implements ChangeSubscriber {
        private final String remoteName;
        private final String namespace;

        /** Whether the mirror was stale when it was last checked, or empty if it was not synchronized. */
        private Optional<Boolean> stale = Optional.empty();

        Follower(String remoteName, String namespace) {
            this.remoteName = remoteName;
            this.namespace = namespace;
        }

        @Override
        public void onChanges(List<ChangeSet> sets, CatalogView view) {
            changes.onInstanceChanges(sets, view, isHome());
        }

        @Override
        public void onReset(CatalogView view) {
            reportAll();
        }

        void checkFreshness() {
            Optional<Boolean> now = mirrors.find(remoteName, namespace)
                    .flatMap(NamespaceMirror::current)
                    .map(MirrorView::stale);
            if (!now.equals(stale)) {
                stale = now;
                reportAll();
            }
        }

        void reportAll() {
            changes.onMirrorChange(namespace, isHome());
        }

        private boolean isHome() {
            return links.stream()
                    .anyMatch(remote -> remote.name().equals(remoteName)
                            && remote.homeNamespaces().contains(namespace));
        }
    }
}
