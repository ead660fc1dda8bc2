package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Rights;
import io.serviceregistry.node.core.model.Instance;
import io.serviceregistry.node.core.model.Lease;
import io.serviceregistry.node.core.state.Service;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * The view that a read is answered from.
 *
 * @param ageMillis with LOCAL, how old it may be, when that is known
 * @param rights those of the caller in this very view
 */
public record ReadView(CatalogView view, OptionalLong ageMillis, Rights rights) {
    /** A view whose age nobody asked for; throws when it does not allow the call. */
    static ReadView of(CatalogView view, Pass pass) {
        return new ReadView(view, OptionalLong.empty(), pass.require(view));
    }

    /** At most so many services of a namespace that the caller may see, after a name. */
    List<Service> services(String namespace, String after, int limit) {
        return view.services(namespace, after, limit, rights::show);
    }

    /** Returns true if the view comes from the disk of a restarted node, and no majority has confirmed it. */
    public boolean isAgeUnknown() {
        return ageMillis.orElse(0) == Freshness.UNKNOWN_AGE_MILLIS;
    }

    /**
     * Rejects an empty response from a view of unknown age: the node cannot know that nothing was registered since.
     *
     * @param found whether the response has content; evaluated only if the age is unknown
     * @throws NotServingException if the age is unknown and the response is empty
     */
    public void requireKnown(BooleanSupplier found) {
        if (isAgeUnknown() && !found.getAsBoolean()) {
            throw new NotServingException(
                    NotServingException.Reason.NOT_READY,
                    "the node has not caught up with a majority since it started, and its disk has no result for this request");
        }
    }

    /** Which state it shows. */
    public StatePoint state() {
        return StatePoint.of(view);
    }

    /** The lease of an instance found in this view. */
    public Optional<Lease> leaseOf(Instance instance) {
        return view.findLease(instance.leaseId());
    }

    /** The registry time left until a lease may lapse; empty without a TTL. */
    public OptionalLong remainingMillis(Lease lease) {
        long lapsesAtMillis = lease.lapsesAtMillis(view.image().scalars().graceUntilMillis());
        return lapsesAtMillis == Lease.NO_DEADLINE
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, lapsesAtMillis - view.image().timeMillis()));
    }
}
