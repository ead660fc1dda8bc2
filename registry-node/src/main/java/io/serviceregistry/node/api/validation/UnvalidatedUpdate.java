package io.serviceregistry.node.api.validation;

import io.serviceregistry.node.core.catalog.DeclaredStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceOrigin;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A requested update of an instance, before validation. A null field is left unchanged.
 *
 * @param leaseId the lease that the instance must have; 0 for any
 * @param expectedRevision the revision that the instance must have; 0 for any
 */
public record UnvalidatedUpdate(
        InstanceKey key,
        long leaseId,
        long expectedRevision,
        @Nullable DeclaredStatus status,
        @Nullable Map<String, String> metadata,
        @Nullable List<HealthCheck> checks,
        @Nullable Long weight,
        @Nullable InstanceOrigin origin) {
    /** Creates an update that leaves the protocol-specific origin data unchanged. */
    public UnvalidatedUpdate(
            InstanceKey key,
            long leaseId,
            long expectedRevision,
            @Nullable DeclaredStatus status,
            @Nullable Map<String, String> metadata,
            @Nullable List<HealthCheck> checks,
            @Nullable Long weight) {
        this(key, leaseId, expectedRevision, status, metadata, checks, weight, null);
    }
}
