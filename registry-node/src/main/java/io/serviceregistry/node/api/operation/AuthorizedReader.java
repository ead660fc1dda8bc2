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

    /** Returns the view for a request that has already been admitted. */
    CompletableFuture<ReadView> view(AccessTicket ticket, ReadParameters read) {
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
