package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.state.StateImage.Scalars;
import org.pcollections.TreePMap;

/** Creates copies of a state image that differ from it in one respect. */
final class AlteredImages {
    private AlteredImages() {}

    /** Returns a copy of the image with empty deduplication tables. */
    static StateImage withoutRequests(StateImage image) {
        return new StateImage(
                image.scalars(),
                image.services(),
                image.instances(),
                image.hosts(),
                image.leases(),
                image.replacedLeases(),
                image.overrides(),
                image.weightOverrides(),
                image.expiries(),
                image.preserved(),
                TreePMap.empty(),
                image.comparison(),
                image.access(),
                image.history(),
                image.locks(),
                image.keys(),
                image.federation(),
                image.quotas(),
                image.digest());
    }

    /** Returns a copy of the image without the grace period of the current leader. */
    static StateImage withoutGrace(StateImage image) {
        Scalars old = image.scalars();
        return with(
                image,
                new Scalars(
                        old.term(),
                        old.logIndex(),
                        old.revision(),
                        old.timeMillis(),
                        old.nextLeaseId(),
                        0,
                        old.startedTerm(),
                        old.requestCutoffMillis(),
                        old.settings(),
                        old.featureLevel(),
                        old.bootstrapId(),
                        old.replicaWaitMillis()));
    }

    /** Returns the image with the next lease id recomputed from the existing leases, so that ids can be reused. */
    static StateImage withRecomputedNextLeaseId(StateImage image) {
        Scalars old = image.scalars();
        long next = image.leases().keySet().stream().reduce(0L, Math::max) + 1;
        return next == old.nextLeaseId()
                ? image
                : with(
                        image,
                        new Scalars(
                                old.term(),
                                old.logIndex(),
                                old.revision(),
                                old.timeMillis(),
                                next,
                                old.graceUntilMillis(),
                                old.startedTerm(),
                                old.requestCutoffMillis(),
                                old.settings(),
                                old.featureLevel(),
                                old.bootstrapId(),
                                old.replicaWaitMillis()));
    }

    /** Returns a copy of the image in which the time up to which request ids have been evicted is moved by {@code byMillis}. */
    static StateImage withDedupHorizonMoved(StateImage image, long byMillis) {
        Scalars old = image.scalars();
        return with(
                image,
                new Scalars(
                        old.term(),
                        old.logIndex(),
                        old.revision(),
                        old.timeMillis(),
                        old.nextLeaseId(),
                        old.graceUntilMillis(),
                        old.startedTerm(),
                        old.requestCutoffMillis() + byMillis,
                        old.settings(),
                        old.featureLevel(),
                        old.bootstrapId(),
                        old.replicaWaitMillis()));
    }

    /** Returns a copy of the image with another revision of the lock domain, from which the next fencing token is taken. */
    static StateImage withLockRevision(StateImage image, long revision) {
        return with(
                image,
                image.scalars(),
                new LockImage(
                        revision,
                        image.locks().sessions(),
                        image.locks().claims(),
                        image.locks().fence()));
    }

    private static StateImage with(StateImage image, Scalars scalars) {
        return with(image, scalars, image.locks());
    }

    private static StateImage with(StateImage image, Scalars scalars, LockImage locks) {
        return new StateImage(
                scalars,
                image.services(),
                image.instances(),
                image.hosts(),
                image.leases(),
                image.replacedLeases(),
                image.overrides(),
                image.weightOverrides(),
                image.expiries(),
                image.preserved(),
                image.clients(),
                image.comparison(),
                image.access(),
                image.history(),
                locks,
                image.keys(),
                image.federation(),
                image.quotas(),
                image.digest());
    }
}
