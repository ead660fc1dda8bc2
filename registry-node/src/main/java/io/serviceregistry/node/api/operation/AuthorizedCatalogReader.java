package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogOrigin;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.replication.ViewPublisher;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Provides catalog views to API operations, enforcing admission, read consistency and permissions. Thread-safe and non-blocking. */
public record AuthorizedCatalogReader(ConsistentViewProvider consistency, AdmissionControl admission) {
    /** An authorized request for mirrors, and the local view that authorized it. */
    public record FederatedRead(AdmittedRequest ticket, AuthorizedReadView local) {}

    /** Admits a read and returns its view. The future fails as described in {@link ConsistentViewProvider}, or with {@link AuthorizationException}. */
    CompletableFuture<AuthorizedReadView> view(
            ApiCaller caller, RequiredPermission need, ReadConsistencyParameters read) {
        read.check("read");
        return view(admission.admitRead(caller, ApiRequestKind.READ, read, need), read);
    }

    /** Admits and authorizes a read or a watch of mirrors, like a LOCAL read. The home of the namespace may be another cluster. */
    public CompletableFuture<FederatedRead> federated(
            ApiCaller caller, ApiRequestKind kind, RequiredPermission... needs) {
        return authorize(admission
                .admitRead(caller, kind, ReadConsistencyParameters.LOCAL, needs)
                .ignoringHomes());
    }

    /**
     * Like {@link #federated}, but then waits for a mirror to reach a revision, and authorizes the request again.
     *
     * @param mirror supplies the views of the mirror, or throws if it has none
     */
    public CompletableFuture<FederatedRead> federatedAtLeast(
            ApiCaller caller,
            ApiRequestKind kind,
            Supplier<ViewPublisher> mirror,
            long revision,
            RequiredPermission... needs) {
        return federated(caller, kind, needs)
                .thenCompose(read -> consistency
                        .atLeast(mirror.get(), revision, caller.timeout())
                        .thenCompose(reached -> authorize(read.ticket())));
    }

    private CompletableFuture<FederatedRead> authorize(AdmittedRequest ticket) {
        return view(ticket, ReadConsistencyParameters.LOCAL).thenApply(local -> new FederatedRead(ticket, local));
    }

    /**
     * Returns the view for a request that has already been admitted. Authorizes it first, because waiting takes a slot and a
     * failure reveals the revision or age of the state.
     */
    CompletableFuture<AuthorizedReadView> view(AdmittedRequest ticket, ReadConsistencyParameters read) {
        if (ticket.isAllowedBy(admission.view())) {
            return awaitView(ticket, read);
        }
        CompletableFuture<?> authorized = read.level() == ReadConsistencyParameters.Level.LOCAL
                ? admission.authorizeLocally(ticket)
                : admission.authorizeInAdvance(ticket);
        return authorized.thenCompose(allowed -> awaitView(ticket, read));
    }

    /** Waits for the view and authorizes the request against it, because permissions may have changed in the meantime. */
    private CompletableFuture<AuthorizedReadView> awaitView(AdmittedRequest ticket, ReadConsistencyParameters read) {
        CompletableFuture<AuthorizedReadView> found =
                consistency.view(read, ticket.caller().timeout());
        if (read.level() != ReadConsistencyParameters.Level.LINEARIZABLE) {
            found = found.thenCompose(from -> ticket.isAllowedBy(from.view())
                    ? CompletableFuture.completedFuture(from)
                    : admission
                            .authorizeLocally(ticket)
                            .thenCompose(allowed ->
                                    consistency.view(read, ticket.caller().timeout())));
        }
        return found.thenApply(from -> {
            admission.requireNotDiverged();
            return new AuthorizedReadView(
                    from.view(), from.ageMillis(), ticket.require(from.view()), CatalogOrigin.LOCAL, ticket);
        });
    }
}
