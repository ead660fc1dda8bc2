package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.state.StateImage.Scalars;
import org.pcollections.TreePMap;

/** Creates copies of a state image that differ from it in one respect. */
final class SimImages {
    private SimImages() {}

    /** Returns a copy of the image with empty deduplication tables. */
    static StateImage withoutRequests(StateImage image) {
        return new StateImage(
                image.scalars(),
                image.services(),
                image.instances(),
                image.leases(),
                image.replacedLeases(),
                image.overrides(),
                image.lapses(),
                image.holds(),
                TreePMap.empty(),
                TreePMap.empty(),
                image.agreement(),
                image.access(),
                image.history(),
                image.digest());
    }

    /** Returns a copy of the image without the grace period of the current leader. */
    static StateImage withoutGrace(StateImage image) {
        Scalars is = image.scalars();
        return with(
                image,
                new Scalars(
                        is.term(),
                        is.logIndex(),
                        is.revision(),
                        is.timeMillis(),
                        is.nextLeaseId(),
                        0,
                        is.begunTerm(),
                        is.forgottenUntilMillis(),
                        is.settings(),
                        is.featureLevel(),
                        is.foundingId()));
    }

    /** Returns the image with the next lease id recomputed from the existing leases, so that ids can be reused. */
    static StateImage withLeasesCountedAnew(StateImage image) {
        Scalars is = image.scalars();
        long next = image.leases().keySet().stream().reduce(0L, Math::max) + 1;
        return next == is.nextLeaseId()
                ? image
                : with(
                        image,
                        new Scalars(
                                is.term(),
                                is.logIndex(),
                                is.revision(),
                                is.timeMillis(),
                                next,
                                is.graceUntilMillis(),
                                is.begunTerm(),
                                is.forgottenUntilMillis(),
                                is.settings(),
                                is.featureLevel(),
                                is.foundingId()));
    }

    /** Returns a copy of the image in which the time up to which request ids have been evicted is moved by {@code byMillis}. */
    static StateImage withForgottenMoved(StateImage image, long byMillis) {
        Scalars is = image.scalars();
        return with(
                image,
                new Scalars(
                        is.term(),
                        is.logIndex(),
                        is.revision(),
                        is.timeMillis(),
                        is.nextLeaseId(),
                        is.graceUntilMillis(),
                        is.begunTerm(),
                        is.forgottenUntilMillis() + byMillis,
                        is.settings(),
                        is.featureLevel(),
                        is.foundingId()));
    }

    private static StateImage with(StateImage image, Scalars scalars) {
        return new StateImage(
                scalars,
                image.services(),
                image.instances(),
                image.leases(),
                image.replacedLeases(),
                image.overrides(),
                image.lapses(),
                image.holds(),
                image.clients(),
                image.requests(),
                image.agreement(),
                image.access(),
                image.history(),
                image.digest());
    }
}
