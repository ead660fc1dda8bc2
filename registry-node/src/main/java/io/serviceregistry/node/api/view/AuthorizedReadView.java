package io.serviceregistry.node.api.view;

import io.serviceregistry.node.api.cluster.StateVersion;
import io.serviceregistry.node.api.cluster.ViewFreshness;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * The catalog view that serves a read, with its age and the caller's permissions.
 *
 * @param ageMillis an upper bound on the view's age for LOCAL reads, if known
 * @param permissions the caller's permissions in this view
 * @param origin the cluster whose catalog the view shows
 */
public record AuthorizedReadView(
        CatalogView view, OptionalLong ageMillis, Permissions permissions, CatalogOrigin origin) {
    /** Creates a view of the local cluster. */
    public AuthorizedReadView(CatalogView view, OptionalLong ageMillis, Permissions permissions) {
        this(view, ageMillis, permissions, CatalogOrigin.LOCAL);
    }
    /** Returns a read view without an age, or throws if the view does not authorize the request. */
    public static AuthorizedReadView of(CatalogView view, AdmittedRequest ticket) {
        return new AuthorizedReadView(view, OptionalLong.empty(), ticket.require(view));
    }

    /** Returns up to {@code limit} services of a namespace that the caller may see, starting after the given name. */
    public List<Service> services(String namespace, String after, int limit) {
        return view.services(namespace, after, limit, permissions::canDiscover);
    }

    /** Returns true if the view comes from the disk of a restarted node, and no majority has confirmed it. */
    public boolean isAgeUnknown() {
        return ageMillis.orElse(0) == ViewFreshness.UNKNOWN_AGE_MILLIS;
    }

    /**
     * Rejects an empty response from a local view of unknown age: the node cannot know that nothing was registered since, and another
     * node may. A mirror of unknown age is served like any other stale mirror.
     *
     * @param found whether the response has content; evaluated only if the age is unknown
     * @throws NotServingException if the age is unknown and the response is empty
     */
    public void requireKnown(BooleanSupplier found) {
        if (origin.isLocal() && isAgeUnknown() && !found.getAsBoolean()) {
            throw new NotServingException(
                    NotServingException.Reason.NOT_READY,
                    "the node has not caught up with a majority since it started, and its disk has no result for this request");
        }
    }

    /** Returns the revision, log index and registry time of this view. */
    public StateVersion state() {
        return StateVersion.of(view);
    }

    /** Returns the lease of an instance in this view. */
    public Optional<Lease> leaseOf(Instance instance) {
        return view.findLease(instance.leaseId());
    }

    /** Returns the registry time left until a lease can expire, or empty if it has no TTL. */
    public OptionalLong remainingMillis(Lease lease) {
        long lapsesAtMillis = lease.expiresAtMillis(view.image().scalars().graceUntilMillis());
        return lapsesAtMillis == Lease.NO_DEADLINE
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, lapsesAtMillis - view.image().timeMillis()));
    }
}
