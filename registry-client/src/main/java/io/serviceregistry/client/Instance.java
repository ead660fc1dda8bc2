package io.serviceregistry.client;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A registered service instance, as stored in the replicated state.
 *
 * @param spec the registered values, with defaults filled in and later updates applied. Its weight is the effective one
 * @param leaseId the id of this registration's lease; lease ids are never reused
 * @param status the effective status, as callers see it
 * @param held true if the lease has expired but self-preservation retains the instance after a mass expiry
 * @param healthy whether the instance gets calls: its status is UP or WARN, or it is {@linkplain #retained retained} and the query matches no
 *     instance of its service that is UP or WARN
 * @param override the operator's status override, or null if there is none
 * @param registeredRevision the revision at which the lease was granted
 * @param modifiedRevision the revision of the last change; renewals are not changes
 * @param registeredAtMillis the registry time at which the lease was granted
 * @param modifiedAtMillis the registry time of the last change
 * @param reason the cause of the last change
 * @param lapses the number of times that the lease has expired
 * @param renewals the number of times that the lease has been renewed
 * @param leaseRemaining the registry time until the lease may expire, or null if it has no TTL or has expired
 * @param declaredWeight the weight that the instance itself declared, if a weight override replaces it in {@link #spec}, and otherwise 0
 * @param warmup the latest warm-up, which may have ended, or null if there is none
 */
public record Instance(
        InstanceSpec spec,
        long leaseId,
        EffectiveStatus status,
        boolean held,
        boolean healthy,
        @Nullable StatusOverride override,
        long registeredRevision,
        long modifiedRevision,
        long registeredAtMillis,
        long modifiedAtMillis,
        ChangeReason reason,
        int lapses,
        long renewals,
        @Nullable Duration leaseRemaining,
        int declaredWeight,
        @Nullable Warmup warmup) {

    public Instance {
        Objects.requireNonNull(spec, "spec");
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(reason, "reason");
    }

    /** Returns the key that identifies this instance. */
    public InstanceKey key() {
        return spec.key();
    }

    /**
     * Returns true if the instance is {@link #held} and would be UP or WARN with a valid lease. If it is not {@link #healthy}, it can still
     * serve as a last resort.
     */
    public boolean retained() {
        return held
                && spec.status() == ReportedStatus.UP
                && (override == null || override.status() == EffectiveStatus.UP)
                && spec.checks().stream().noneMatch(check -> check.status() == CheckStatus.CRITICAL);
    }

    /** Returns true if the status is UP, which means that the lease is valid and that no check warns or fails. */
    public boolean passing() {
        return status == EffectiveStatus.UP;
    }

    /** Returns the primary (first) endpoint of this instance, or empty if it has no endpoints. */
    public Optional<Endpoint> primaryEndpoint() {
        return spec.endpoints().stream().findFirst();
    }

    /** Returns the spec with the weight and the tags that the instance itself declared. Use it to copy or compare a registration. */
    public InstanceSpec declaredSpec() {
        return (declaredWeight == 0 ? spec : spec.withWeight(declaredWeight)).withDeclaredTags();
    }

    /** Returns the percentage of its weight that this instance has now, which is 100 unless it is warming up. */
    public int warmupPercent() {
        return warmup == null ? Warmup.FULL_PERCENT : warmup.percent();
    }

    /** Returns a copy of this instance with the given warm-up. */
    public Instance withWarmup(@Nullable Warmup warmup) {
        return new Instance(
                spec,
                leaseId,
                status,
                held,
                healthy,
                override,
                registeredRevision,
                modifiedRevision,
                registeredAtMillis,
                modifiedAtMillis,
                reason,
                lapses,
                renewals,
                leaseRemaining,
                declaredWeight,
                warmup);
    }
}
