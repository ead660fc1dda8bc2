package io.serviceregistry.node.api.validation;

import io.serviceregistry.node.core.catalog.DeclaredStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceOrigin;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An instance as submitted for registration, before validation. {@link InstanceValidator} converts it to an instance spec.
 *
 * @param weight 0 for the default
 * @param status null for UP
 */
public record UnvalidatedInstance(
        InstanceKey key,
        List<Endpoint> endpoints,
        Map<String, String> metadata,
        List<String> tags,
        String zone,
        long weight,
        @Nullable DeclaredStatus status,
        List<HealthCheck> checks,
        LeaseOptions lease,
        InstanceOrigin origin) {
    /** Creates an instance without protocol-specific origin data. */
    public UnvalidatedInstance(
            InstanceKey key,
            List<Endpoint> endpoints,
            Map<String, String> metadata,
            List<String> tags,
            String zone,
            long weight,
            @Nullable DeclaredStatus status,
            List<HealthCheck> checks,
            LeaseOptions lease) {
        this(key, endpoints, metadata, tags, zone, weight, status, checks, lease, InstanceOrigin.NONE);
    }
}
