package io.serviceregistry.client;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A registered service instance, as stored in the replicated state.
 *
 * @param spec the registered values, with defaults filled in and later updates applied
 * @param leaseId the id of this registration's lease; lease ids are never reused
 * @param status the effective status, as callers see it
 * @param held true if the lease has expired but self-preservation retains the instance after a mass expiry
 * @param healthy whether the instance should receive requests: its status is UP or WARN, or it is {@code held} and would be UP or WARN with
 *     a valid lease
 * @param override the operator's status override, or null if there is none
 * @param registeredRevision the revision at which the lease was granted
 * @param modifiedRevision the revision of the last change; renewals are not changes
 * @param registeredAtMillis the registry time at which the lease was granted
 * @param modifiedAtMillis the registry time of the last change
 * @param reason the cause of the last change
 * @param lapses the number of times that the lease has expired
 * @param renewals the number of times that the lease has been renewed
 * @param leaseRemaining the registry time until the lease may expire, or null if it has no TTL or has expired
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
        @Nullable Duration leaseRemaining) {

    public Instance {
        Objects.requireNonNull(spec, "spec");
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(reason, "reason");
    }

    /** Returns the key that identifies this instance. */
    public InstanceKey key() {
        return spec.key();
    }

    /** Returns the primary (first) endpoint of this instance, or empty if it has no endpoints. */
    public Optional<Endpoint> primaryEndpoint() {
        return spec.endpoints().stream().findFirst();
    }
}
