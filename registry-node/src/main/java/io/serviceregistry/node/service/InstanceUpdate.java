package io.serviceregistry.node.service;

import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.Origin;
import io.serviceregistry.node.core.model.Status;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A requested update of an instance, before validation. A null field is left unchanged.
 *
 * @param leaseId the lease that the instance must have; 0 for any
 * @param expectedRevision the revision that the instance must have; 0 for any
 */
public record InstanceUpdate(
        InstanceKey key,
        long leaseId,
        long expectedRevision,
        @Nullable Status status,
        @Nullable Map<String, String> metadata,
        @Nullable List<Check> checks,
        @Nullable Long weight,
        @Nullable Origin origin) {
    /** Creates an update that leaves the protocol-specific origin data unchanged. */
    public InstanceUpdate(
            InstanceKey key,
            long leaseId,
            long expectedRevision,
            @Nullable Status status,
            @Nullable Map<String, String> metadata,
            @Nullable List<Check> checks,
            @Nullable Long weight) {
        this(key, leaseId, expectedRevision, status, metadata, checks, weight, null);
    }
}
