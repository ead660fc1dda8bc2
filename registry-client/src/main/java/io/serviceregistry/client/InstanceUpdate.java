package io.serviceregistry.client;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A partial update of a registered instance. Null components are left unchanged, and at least one must be non-null.
 *
 * @param key the instance to update
 * @param leaseId the caller's lease, which must be the current lease of the instance; 0 matches any lease
 * @param expectedRevision the modified revision that the instance must still have, or 0 to skip the check. A mismatch fails with
 *     {@link RevisionMismatchException}
 * @param status the new reported status
 * @param metadata the new metadata, which replaces all existing entries
 * @param checks the new health checks, which replace all existing ones
 * @param weight the new load balancing weight, 1 to 1,000,000
 */
public record InstanceUpdate(
        InstanceKey key,
        long leaseId,
        long expectedRevision,
        @Nullable ReportedStatus status,
        @Nullable Map<String, String> metadata,
        @Nullable List<Check> checks,
        @Nullable Integer weight) {

    public InstanceUpdate {
        Objects.requireNonNull(key, "key");
        if (metadata != null) {
            metadata = Collections.unmodifiableMap(new LinkedHashMap<>(metadata));
        }
        if (checks != null) {
            checks = List.copyOf(checks);
        }
    }

    /** Returns an empty update that is applied only if {@code leaseId} is the current lease of the instance. */
    public static InstanceUpdate of(InstanceKey key, long leaseId) {
        return new InstanceUpdate(key, leaseId, 0, null, null, null, null);
    }

    /** Returns an empty update that is applied regardless of which client holds the lease. */
    public static InstanceUpdate of(InstanceKey key) {
        return of(key, 0);
    }

    /** Returns a copy of this update that is applied only if the instance was last modified at the given revision (compare-and-set). */
    public InstanceUpdate ifRevision(long expectedRevision) {
        return new InstanceUpdate(key, leaseId, expectedRevision, status, metadata, checks, weight);
    }

    /** Returns a copy of this update that sets the reported status. */
    public InstanceUpdate withStatus(ReportedStatus status) {
        return new InstanceUpdate(key, leaseId, expectedRevision, status, metadata, checks, weight);
    }

    /** Returns a copy of this update that replaces all metadata. */
    public InstanceUpdate withMetadata(Map<String, String> metadata) {
        return new InstanceUpdate(key, leaseId, expectedRevision, status, metadata, checks, weight);
    }

    /** Returns a copy of this update that replaces all health checks. */
    public InstanceUpdate withChecks(List<Check> checks) {
        return new InstanceUpdate(key, leaseId, expectedRevision, status, metadata, checks, weight);
    }

    /** Returns a copy of this update that sets the load balancing weight. */
    public InstanceUpdate withWeight(int weight) {
        return new InstanceUpdate(key, leaseId, expectedRevision, status, metadata, checks, weight);
    }
}
