package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogOrigin;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.Collection;
import java.util.Optional;

/**
 * An admitted stream that reads the catalog repeatedly, for services that its caller may change at any time. It holds one watch slot until it
 * is closed. Thread-safe and non-blocking.
 */
public final class AuthorizedStream implements AutoCloseable {
    private final AdmittedRequest ticket;
    private final AuthorizedCatalogReader reads;

    private final Runnable releaseSlot;

    AuthorizedStream(AdmittedRequest ticket, AuthorizedCatalogReader reads, Runnable releaseSlot) {
        this.ticket = ticket;
        this.reads = reads;

        this.releaseSlot = releaseSlot;
    }

    /**
     * Returns this node's current view with the caller's permissions, which are empty if its token was revoked. Throws the error with which
     * the stream must be closed if the node has stopped serving or the caller's credentials have expired.
     */
    public AuthorizedReadView read() {
        reads.admission().requireServing(false);
        AuthorizedReadView now = reads.consistency().now();

        if (!ticket.proof().stillValid().getAsBoolean()) {
            throw AuthorizationException.permissionsChanged(ticket.identity());
        }
        Optional<Permissions> permissions = ticket.findPermissions(now.view());
        permissions.ifPresent(valid -> ticket.recordUse());
        return new AuthorizedReadView(
                now.view(), now.ageMillis(), permissions.orElse(Permissions.NONE), CatalogOrigin.LOCAL, ticket);
    }

    /** Returns the error with which the stream must be closed if the caller may no longer discover any service in the view. */
    public Optional<AuthorizationException> findRevocation(AuthorizedReadView from) {
        return ticket.isAllowedBy(from.view())
                ? Optional.empty()
                : Optional.of(AuthorizationException.permissionsChanged(ticket.identity()));
    }

    /** Returns the error for a service that the caller may not discover. */
    public AuthorizationException denial(ServiceKey service) {
        return AuthorizationException.missingPermission(
                ticket.identity(), discover(service).toString());
    }

    /** Records the services that the caller could not discover if access control were enforced, for the report of missing permissions. */
    public void trackMissing(AuthorizedReadView from, Collection<ServiceKey> services) {
        if (ticket.tracksPermissions(from.view())) {
            ticket.trackMissing(
                    from.view(),
                    services.isEmpty()
                            ? ticket.needs()
                            : services.stream().map(AuthorizedStream::discover).toList());
        }
    }

    /** Frees the watch slot. Idempotent. */
    @Override
    public void close() {
        releaseSlot.run();
    }

    private static RequiredPermission discover(ServiceKey service) {
        return RequiredPermission.of(AccessVerb.DISCOVER, service);
    }
}
