package io.serviceregistry.node.service;

import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.Origin;
import io.serviceregistry.node.core.model.Status;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An instance as submitted for registration, before validation. {@link InstanceRules} converts it to an instance spec.
 *
 * @param weight 0 for the default
 * @param status null for UP
 */
public record InstanceDraft(
        InstanceKey key,
        List<Endpoint> endpoints,
        Map<String, String> metadata,
        List<String> tags,
        String zone,
        long weight,
        @Nullable Status status,
        List<Check> checks,
        LeaseTerms lease,
        Origin origin) {
    /** Creates an instance without protocol-specific origin data. */
    public InstanceDraft(
            InstanceKey key,
            List<Endpoint> endpoints,
            Map<String, String> metadata,
            List<String> tags,
            String zone,
            long weight,
            @Nullable Status status,
            List<Check> checks,
            LeaseTerms lease) {
        this(key, endpoints, metadata, tags, zone, weight, status, checks, lease, Origin.NONE);
    }
}
