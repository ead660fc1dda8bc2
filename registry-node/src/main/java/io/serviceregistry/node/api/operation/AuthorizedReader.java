package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.request.AccessTicket;
import io.serviceregistry.node.api.request.ApiAction;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadParameters;
import io.serviceregistry.node.api.view.ReadView;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.concurrent.CompletableFuture;

/** Provides catalog views to API operations, enforcing admission, read consistency and permissions. Thread-safe and non-blocking. */
record AuthorizedReader(ConsistentViewProvider consistency, AdmissionControl admission) {
    /** Admits a read and returns its view. The future fails as described in {@link ConsistentViewProvider}, or with {@link AuthorizationException}. */
    CompletableFuture<ReadView> view(ApiCaller caller, RequiredPermission need, ReadParameters read) {
        read.check("read");
        return view(admission.admitRead(caller, ApiAction.READ, read, need), read);
    }

    /**
     * Returns the view for a request that has already been admitted. Authorizes it first, because waiting takes a slot and a
     * failure reveals the revision or age of the state.
     */
    CompletableFuture<ReadView> view(AccessTicket ticket, ReadParameters read) {
        if (ticket.isAllowedBy(admission.view())) {
            return awaitView(ticket, read);
        }
        CompletableFuture<?> authorized = read.level() == ReadParameters.Level.LOCAL
                ? admission.authorizeLocally(ticket)
                : admission.authorizeInAdvance(ticket);
        return authorized.thenCompose(allowed -> awaitView(ticket, read));
    }

    /** Waits for the view and authorizes the request against it, because permissions may have changed in the meantime. */
    private CompletableFuture<ReadView> awaitView(AccessTicket ticket, ReadParameters read) {
        CompletableFuture<ReadView> found =
                consistency.view(read, ticket.caller().timeout());
        if (read.level() != ReadParameters.Level.LINEARIZABLE) {
            found = found.thenCompose(from -> ticket.isAllowedBy(from.view())
                    ? CompletableFuture.completedFuture(from)
                    : admission
                            .authorizeLocally(ticket)
                            .thenCompose(allowed ->
                                    consistency.view(read, ticket.caller().timeout())));
        }
        return found.thenApply(from -> {
            admission.requireNotDiverged();
            return new ReadView(from.view(), from.ageMillis(), ticket.require(from.view()));
        });
    }
}
