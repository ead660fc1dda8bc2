package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.operation.DiscoveryOperations.HealthFilter;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.core.common.ServiceKey;

/**
 * A query for the instances of a service, before validation.
 *
 * @param selector in the syntax of {@code SelectorParser}; empty matches all
 * @param zone the preferred zone
 * @param part the requested page
 * @param read the required read consistency
 */
public record DiscoveryQuery(
        ServiceKey service,
        HealthFilter filter,
        String selector,
        PreferredZone zone,
        PageRequest part,
        ReadConsistencyParameters read) {
    /**
     * The zone whose instances a caller prefers.
     *
     * @param name empty for no preference
     * @param minInstances if the zone has fewer healthy instances, those of other zones are returned too; 0 means 1
     */
    public record PreferredZone(String name, long minInstances) {
        public static final PreferredZone NONE = new PreferredZone("", 0);
    }

    /**
     * The requested page of instances.
     *
     * @param limit the maximum number of instances; 0 for all
     * @param token the token from the previous response; empty for the first page
     */
    public record PageRequest(long limit, String token) {
        public static final PageRequest ALL = new PageRequest(0, "");
    }
}
