package io.serviceregistry.node.api.view;

import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.error.WrongClusterException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.watch.WatchAuthorizer;
import io.serviceregistry.node.watch.WatchFilter;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Enforces permissions on an open watch. The watch is cancelled if the set of services that its caller may see changes, or if the
 * credentials expire, or if its namespace moves to another cluster. Other permission changes do not affect it, so enabling access control causes no reconnect storm. Thread-safe.
 */
public final class CallerWatchAuthorizer implements WatchAuthorizer {
    /** Interval for recording a watch's missing permissions again, as the watch may be weeks old when an operator requests the report. */
    private static final long TRACK_INTERVAL_MILLIS = 30_000;

    private final AdmittedRequest ticket;
    private final WatchFilter requested;
    private final Permissions initialPermissions;
    private final long grantedAtRevision;
    private volatile long checkedAtRevision;
    private volatile long trackedAtMillis;

    public CallerWatchAuthorizer(AdmittedRequest ticket, AuthorizedReadView from, WatchFilter requested) {
        this.ticket = ticket;
        this.requested = requested;
        this.initialPermissions = from.permissions();
        this.grantedAtRevision = from.view().image().access().revision();
        this.checkedAtRevision = grantedAtRevision;
        this.trackedAtMillis = from.view().image().timeMillis();
    }

    /** Returns the permissions that a watch needs. Each named service needs its own, so a denial never looks like an empty service. */
    public static RequiredPermission[] needs(WatchFilter requested) {
        Stream<AccessScope> scopes = !requested.namesServices()
                ? Stream.of(AccessScope.ofList(requested.namespace()))
                : requested.services().stream().map(service -> new AccessScope(requested.namespace(), service));
        return scopes.map(scope -> RequiredPermission.of(AccessVerb.DISCOVER, scope))
                .toArray(RequiredPermission[]::new);
    }

    /** Returns the watch filter, restricted to the services that the caller may see if the whole namespace is watched. */
    public WatchFilter visibleFilter() {
        return watchesNamespace()
                ? new WatchFilter(
                        requested.namespace(),
                        requested.services(),
                        requested
                                .selector()
                                .and(each -> initialPermissions.canDiscover(
                                        each.instance().key().service())),
                        requested.health())
                : requested;
    }

    /** Returns a text that differs between two watches of a whole namespace if their callers see different services. */
    public String visibility() {
        return watchesNamespace()
                ? initialPermissions.visiblePatterns(requested.namespace()).toString()
                : "";
    }

    @Override
    public String caller() {
        return ticket.nameOrAddress();
    }

    @Override
    public Predicate<ServiceKey> visibleIn(CatalogView view) {
        return ticket.findPermissions(view).orElse(Permissions.NONE)::canDiscover;
    }

    @Override
    public long unchangedSince() {
        return watchesNamespace() ? grantedAtRevision : 0;
    }

    @Override
    public Optional<RuntimeException> findDenial(CatalogView newest) {
        if (ticket.isMisdirected(newest)) {
            try {
                ticket.require(newest);
            } catch (WrongClusterException | AuthorizationException | NotServingException denial) {
                return Optional.of(denial);
            }
        }
        long revision = newest.image().access().revision();
        if (!ticket.proof().stillValid().getAsBoolean()
                || (revision != checkedAtRevision && !hasSameVisibility(newest))) {
            return Optional.of(AuthorizationException.permissionsChanged(ticket.identity()));
        }
        checkedAtRevision = revision;
        ticket.recordUse();
        if (newest.image().timeMillis() - trackedAtMillis >= TRACK_INTERVAL_MILLIS) {
            trackedAtMillis = newest.image().timeMillis();
            ticket.trackMissing(newest, ticket.needs());
        }
        return Optional.empty();
    }

    private boolean hasSameVisibility(CatalogView view) {
        return ticket.isAllowedBy(view)
                && (!watchesNamespace()
                        || ticket.require(view)
                                .visiblePatterns(requested.namespace())
                                .equals(initialPermissions.visiblePatterns(requested.namespace())));
    }

    private boolean watchesNamespace() {
        return !requested.namesServices();
    }
}
