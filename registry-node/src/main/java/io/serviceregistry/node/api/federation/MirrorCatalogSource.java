package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.cluster.ViewFreshness;
import io.serviceregistry.node.api.error.ClusterNotMirroredException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.error.NotFreshEnoughException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.operation.AuthorizedCatalogReader;
import io.serviceregistry.node.api.operation.AuthorizedCatalogReader.FederatedRead;
import io.serviceregistry.node.api.operation.ConsistentViewProvider;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.request.ReadConsistencyParameters.Level;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogOrigin;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeLogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.feed.ChangeSubscription;
import io.serviceregistry.node.mirror.MirrorView;
import io.serviceregistry.node.mirror.NamespaceMirror;
import io.serviceregistry.node.replication.ViewPublisher;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The catalog of one namespace of a remote cluster. Reads are admitted and authorized like local LOCAL reads, and need no quorum. */
final class MirrorCatalogSource implements CatalogReadSource {
    private final NamespaceMirror mirror;
    private final MirrorHistory history;
    private final AuthorizedCatalogReader reads;
    private final Supplier<ClusterNotMirroredException> notMirrored;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /** @param notMirrored creates the error for reads after the mirror was removed */
    MirrorCatalogSource(
            NamespaceMirror mirror,
            MirrorHistory history,
            AuthorizedCatalogReader reads,
            Supplier<ClusterNotMirroredException> notMirrored) {
        this.mirror = mirror;
        this.history = history;
        this.reads = reads;
        this.notMirrored = notMirrored;
    }

    @Override
    public CompletableFuture<AuthorizedReadView> view(
            ApiCaller caller, ReadConsistencyParameters read, RequiredPermission... needs) {
        return admit(caller, ApiRequestKind.READ, read, needs).thenApply(admitted -> view(admitted.local(), read));
    }

    /** Admits and authorizes a request, and waits for the revision that it asks for. */
    CompletableFuture<FederatedRead> admit(
            ApiCaller caller, ApiRequestKind kind, ReadConsistencyParameters read, RequiredPermission... needs) {
        check(read);
        Supplier<ViewPublisher> views = () -> {
            history.catchUp(require());
            return history.views();
        };
        return read.level() == Level.AT_LEAST
                ? reads.federatedAtLeast(caller, kind, views, read.minRevision(), needs)
                : reads.federated(caller, kind, needs);
    }

    /** Returns the current view with the permissions of a local one, or throws if it is not as fresh as requested. */
    AuthorizedReadView view(AuthorizedReadView local, ReadConsistencyParameters read) {
        AuthorizedReadView from = authorized(require(), local);
        long revision = from.view().image().revision();
        if (revision < read.minRevision()) {
            throw new NotFreshEnoughException("the mirror of " + remoteName() + " was reset to revision " + revision);
        }
        ConsistentViewProvider.findTooOld(from, read.maxAgeMillis()).ifPresent(tooOld -> {
            throw tooOld;
        });
        return from;
    }

    /** Validates the read options of a request for a mirror. */
    static void check(ReadConsistencyParameters read) {
        read.check("read");
        if (read.level() == Level.LINEARIZABLE) {
            throw new FieldValidationException(
                    "read.consistency",
                    "LINEARIZABLE",
                    "LOCAL or AT_LEAST, because a mirror lags behind its cluster; for a linearizable read, call that cluster");
        }
    }

    /** Returns the current view with the permissions of a local one, or empty if the mirror has no content. */
    Optional<AuthorizedReadView> find(AuthorizedReadView local) {
        return mirror.current().map(now -> authorized(now, local));
    }

    /** Returns the current epoch with the mirror's age, or empty if the mirror has no content. */
    Optional<WatchTarget> findTarget() {
        return mirror.current().flatMap(now -> {
            history.catchUp(now);
            CatalogEpoch epoch = history.epoch();
            return epoch.clusterId().isEmpty()
                    ? Optional.empty()
                    : Optional.of(new WatchTarget(
                            epoch, describe(epoch.view(), epoch.clusterId(), now, Permissions.NONE, null), 0));
        });
    }

    /** Returns the error for a read while the mirror has no content. */
    RuntimeException unavailable() {
        return mirror.isRemoved()
                ? notMirrored.get()
                : new NotServingException(
                        NotServingException.Reason.NOT_READY,
                        "this node has not yet synchronized the namespace " + mirror.namespace() + " of the cluster "
                                + remoteName() + "; \"registryctl federation status\" shows the cause");
    }

    private MirrorView require() {
        return mirror.current().orElseThrow(this::unavailable);
    }

    private AuthorizedReadView authorized(MirrorView now, AuthorizedReadView local) {
        return describe(
                now.view().withAccessOf(local.view()), now.clusterId(), now, local.permissions(), local.ticket());
    }

    private AuthorizedReadView describe(
            CatalogView view,
            String clusterId,
            MirrorView now,
            Permissions permissions,
            @Nullable AdmittedRequest ticket) {
        return new AuthorizedReadView(
                view,
                OptionalLong.of(now.ageMillis().orElse(ViewFreshness.UNKNOWN_AGE_MILLIS)),
                permissions,
                new CatalogOrigin(remoteName(), clusterId, now.stale()),
                ticket);
    }

    @Override
    public CompletableFuture<AuthorizedReadView> viewToWrite(
            ApiCaller caller, ReadConsistencyParameters read, RequiredPermission... needs) {
        return reads.federated(caller, ApiRequestKind.RENEW, needs)
                .thenCompose(admitted -> CompletableFuture.failedFuture(new FieldValidationException(
                        "cluster", remoteName(), "the local cluster, because a mirror is read-only")));
    }

    @Override
    public ChangeSubscription subscribe(ChangeSubscriber subscriber, Executor executor) {
        return mirror.feed().subscribe(subscriber, executor);
    }

    @Override
    public ChangeLogView history() {
        return history.epoch().hub().history();
    }

    @Override
    public boolean isAvailable() {
        return !mirror.isRemoved() && !reads.admission().isDiverged();
    }

    @Override
    public Runnable onAvailabilityChange(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    NamespaceMirror mirror() {
        return mirror;
    }

    String remoteName() {
        return mirror.remoteName();
    }

    /** Sends the bookmarks of this mirror's watches. Must be called once a second. */
    void tick() {
        findTarget().ifPresent(target -> target.epoch().hub().tick());
    }

    void notifyListeners() {
        listeners.forEach(Runnable::run);
    }
}
