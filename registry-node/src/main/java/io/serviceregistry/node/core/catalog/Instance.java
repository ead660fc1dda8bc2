package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.RevisionAndTime;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A registered service instance. Immutable.
 *
 * @param spec the definition as readers see it, with the weight of an override if one applies
 * @param leaseId the lease of this registration
 * @param registeredRevision the revision at which the lease was granted
 * @param modifiedRevision the revision of the last change; an ordinary renewal is not a change
 * @param reason the reason for the last change
 * @param expiryCount the number of times that this lease has expired
 * @param expiredAtMillis the registry time at which the lease expired, or {@link #NOT_EXPIRED} if it is live
 * @param endpointAgeMillis how long the instance already had its endpoints when this lease was granted, or 0 if they were new
 */
public record Instance(
        InstanceSpec spec,
        long leaseId,
        long registeredRevision,
        long modifiedRevision,
        long registeredAtMillis,
        long modifiedAtMillis,
        ChangeReason reason,
        int expiryCount,
        long expiredAtMillis,
        WeightState weighting,
        long endpointAgeMillis)
        implements Fingerprint.Part {
    public static final long NOT_EXPIRED = -1;
    public static final long NO_REMOVAL = Long.MAX_VALUE;

    public Instance {
        weighting = weighting.equals(WeightState.NONE) ? WeightState.NONE : weighting;
    }

    /** Creates an instance without a weight override or a warm-up. */
    public Instance(
            InstanceSpec spec,
            long leaseId,
            long registeredRevision,
            long modifiedRevision,
            long registeredAtMillis,
            long modifiedAtMillis,
            ChangeReason reason,
            int expiryCount,
            long expiredAtMillis) {
        this(
                spec,
                leaseId,
                registeredRevision,
                modifiedRevision,
                registeredAtMillis,
                modifiedAtMillis,
                reason,
                expiryCount,
                expiredAtMillis,
                WeightState.NONE,
                0);
    }

    /** Returns a newly registered instance. */
    public static Instance registered(InstanceSpec spec, long leaseId, RevisionAndTime at, ChangeReason reason) {
        return new Instance(
                spec, leaseId, at.revision(), at.revision(), at.timeMillis(), at.timeMillis(), reason, 0, NOT_EXPIRED);
    }

    public InstanceKey key() {
        return spec.key();
    }

    /** Returns the spec with the registrant's own weight. */
    public InstanceSpec declaredSpec() {
        Integer declared = weighting.declaredWeight();
        return declared == null ? spec : spec.withWeight(declared);
    }

    /** Returns the weight of the override that applies, 0 if the instance has no share, or null if there is none. */
    public @Nullable Integer overriddenWeight() {
        if (weighting.withoutShare()) {
            return 0;
        }
        return weighting.declaredWeight() == null ? null : spec.weight();
    }

    /** Returns a copy with the given spec, in which {@code overriddenWeight} replaces the weight unless it is null or 0. */
    public Instance weighted(InstanceSpec declared, @Nullable Integer overriddenWeight) {
        boolean withoutShare = overriddenWeight != null && overriddenWeight == 0;
        Integer weight = withoutShare ? null : overriddenWeight;
        return with(
                weight == null ? declared : declared.withWeight(weight),
                new WeightState(
                        weight == null ? null : declared.weight(),
                        weighting.warmupStartedAtMillis(),
                        weighting.warmupMillis(),
                        withoutShare));
    }

    /** Returns a copy with the given warm-up, or without one if {@code millis} is not positive. */
    public Instance withWarmup(long startedAtMillis, long millis) {
        return with(
                spec,
                new WeightState(
                        weighting.declaredWeight(),
                        millis > 0 ? startedAtMillis : 0,
                        Math.max(0, millis),
                        weighting.withoutShare()));
    }

    /** Returns a copy with {@linkplain InstanceSpec#withAssignedTags other tags assigned}, and with the same revision. */
    public Instance withAssignedTags(Predicate<String> holds, Predicate<String> withholds) {
        return with(spec.withAssignedTags(holds, withholds), weighting);
    }

    public Instance withEndpointAge(long millis) {
        return millis == endpointAgeMillis ? this : with(spec, weighting, millis);
    }

    /** Returns true if the lease has expired and has not been renewed since. */
    public boolean expired() {
        return expiredAtMillis != NOT_EXPIRED;
    }

    /** Returns true if the lease has expired and the instance's removal delay has passed. */
    public boolean isRemovableAt(long nowMillis) {
        return expired()
                && spec.removeAfterMillis() != InstanceSpec.NEVER_REMOVE
                && expiredAtMillis + spec.removeAfterMillis() <= nowMillis;
    }

    /** Returns the registry time at which a critical health check removes the instance, or {@link #NO_REMOVAL} if no removal is pending. */
    public long criticalRemovalAtMillis(long graceUntilMillis, int featureLevel) {
        return spec.checks().stream()
                .filter(HealthCheck::isPendingRemoval)
                .mapToLong(check -> check.removalTimeMillis(registeredAtMillis, graceUntilMillis, featureLevel))
                .min()
                .orElse(NO_REMOVAL);
    }

    /** Returns a copy with the given spec. */
    public Instance updated(InstanceSpec newSpec, RevisionAndTime at) {
        return changed(newSpec, at, ChangeReason.UPDATED, expiryCount, expiredAtMillis);
    }

    /** Returns a copy that is marked as expired. */
    public Instance expired(RevisionAndTime at) {
        return changed(spec, at, ChangeReason.LAPSED, expiryCount + 1, at.timeMillis());
    }

    /** Returns a copy of this expired instance with its removal delay restarted, for use when self-preservation ends. */
    public Instance preservationEnded(RevisionAndTime at) {
        return changed(spec, at, ChangeReason.HELD, expiryCount, at.timeMillis());
    }

    /** Returns a copy that is no longer marked as expired. */
    public Instance recovered(RevisionAndTime at) {
        return changed(spec, at, ChangeReason.RECOVERED, expiryCount, NOT_EXPIRED);
    }

    /** Returns a copy with a new modified revision, to record a change of its status override or of self-preservation. */
    public Instance touched(RevisionAndTime at, ChangeReason why) {
        return changed(spec, at, why, expiryCount, expiredAtMillis);
    }

    private Instance changed(
            InstanceSpec newSpec, RevisionAndTime at, ChangeReason why, int newExpiryCount, long newExpiredAtMillis) {
        return new Instance(
                newSpec,
                leaseId,
                registeredRevision,
                at.revision(),
                registeredAtMillis,
                at.timeMillis(),
                why,
                newExpiryCount,
                newExpiredAtMillis,
                weighting,
                endpointAgeMillis);
    }

    private Instance with(InstanceSpec newSpec, WeightState newWeighting) {
        return with(newSpec, newWeighting, endpointAgeMillis);
    }

    private Instance with(InstanceSpec newSpec, WeightState newWeighting, long newEndpointAgeMillis) {
        return new Instance(
                newSpec,
                leaseId,
                registeredRevision,
                modifiedRevision,
                registeredAtMillis,
                modifiedAtMillis,
                reason,
                expiryCount,
                expiredAtMillis,
                newWeighting,
                newEndpointAgeMillis);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        addStateTo(fingerprint.add(spec));
    }

    /** Adds every field but the spec to a fingerprint, and returns that fingerprint. */
    public Fingerprint addStateTo(Fingerprint fingerprint) {
        fingerprint
                .add(leaseId)
                .add(registeredRevision)
                .add(modifiedRevision)
                .add(registeredAtMillis)
                .add(modifiedAtMillis)
                .add(reason.number())
                .add(expiryCount)
                .add(expiredAtMillis)
                .add(weighting);
        // Keeps the digest of lower feature levels, which record no age.
        return endpointAgeMillis == 0 ? fingerprint : fingerprint.add(endpointAgeMillis);
    }
}
