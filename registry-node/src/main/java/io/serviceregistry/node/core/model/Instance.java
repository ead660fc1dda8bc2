package io.serviceregistry.node.core.model;

/**
 * A registered service instance. Immutable.
 *
 * @param leaseId the lease of this registration
 * @param registeredRevision the revision at which the lease was granted
 * @param modifiedRevision the revision of the last change; an ordinary renewal is not a change
 * @param reason the reason for the last change
 * @param lapses the number of times that this lease has expired
 * @param lapsedAtMillis the registry time at which the lease expired, or {@link #NOT_LAPSED} if it is live
 */
public record Instance(
        InstanceSpec spec,
        long leaseId,
        long registeredRevision,
        long modifiedRevision,
        long registeredAtMillis,
        long modifiedAtMillis,
        ChangeReason reason,
        int lapses,
        long lapsedAtMillis)
        implements Fingerprint.Part {
    public static final long NOT_LAPSED = -1;
    public static final long NO_REMOVAL = Long.MAX_VALUE;

    /** Returns a newly registered instance. */
    public static Instance registered(InstanceSpec spec, long leaseId, Moment at, ChangeReason reason) {
        return new Instance(
                spec, leaseId, at.revision(), at.revision(), at.timeMillis(), at.timeMillis(), reason, 0, NOT_LAPSED);
    }

    public InstanceKey key() {
        return spec.key();
    }

    /** Returns true if the lease has expired and has not been renewed since. */
    public boolean lapsed() {
        return lapsedAtMillis != NOT_LAPSED;
    }

    /** Returns true if the lease has expired and the instance's removal delay has passed. */
    public boolean isRemovableAt(long nowMillis) {
        return lapsed()
                && spec.removeAfterMillis() != InstanceSpec.NEVER_REMOVE
                && lapsedAtMillis + spec.removeAfterMillis() <= nowMillis;
    }

    /** Returns the registry time at which a critical health check removes the instance, or {@link #NO_REMOVAL} if no removal is pending. */
    public long criticalRemovalAtMillis(long graceUntilMillis) {
        return spec.checks().stream()
                .filter(Check::threatens)
                .mapToLong(check -> check.removesAtMillis(registeredAtMillis, graceUntilMillis))
                .min()
                .orElse(NO_REMOVAL);
    }

    /** Returns a copy with the given spec. */
    public Instance updated(InstanceSpec newSpec, Moment at) {
        return changed(newSpec, at, ChangeReason.UPDATED, lapses, lapsedAtMillis);
    }

    /** Returns a copy that is marked as expired. */
    public Instance lapsed(Moment at) {
        return changed(spec, at, ChangeReason.LAPSED, lapses + 1, at.timeMillis());
    }

    /** Returns a copy of this expired instance with its removal delay restarted, for use when self-preservation ends. */
    public Instance released(Moment at) {
        return changed(spec, at, ChangeReason.HELD, lapses, at.timeMillis());
    }

    /** Returns a copy that is no longer marked as expired. */
    public Instance recovered(Moment at) {
        return changed(spec, at, ChangeReason.RECOVERED, lapses, NOT_LAPSED);
    }

    /** Returns a copy with a new modified revision, to record a change of its status override or of self-preservation. */
    public Instance touched(Moment at, ChangeReason why) {
        return changed(spec, at, why, lapses, lapsedAtMillis);
    }

    private Instance changed(InstanceSpec newSpec, Moment at, ChangeReason why, int newLapses, long newLapsedAtMillis) {
        return new Instance(
                newSpec,
                leaseId,
                registeredRevision,
                at.revision(),
                registeredAtMillis,
                at.timeMillis(),
                why,
                newLapses,
                newLapsedAtMillis);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint
                .add(spec)
                .add(leaseId)
                .add(registeredRevision)
                .add(modifiedRevision)
                .add(registeredAtMillis)
                .add(modifiedAtMillis)
                .add(reason.number())
                .add(lapses)
                .add(lapsedAtMillis);
    }
}
