package io.serviceregistry.node.service;

import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.service.Discovery.Filter;

/**
 * A query for the instances of a service, before validation.
 *
 * @param selector in the syntax of {@code SelectorText}; empty matches all
 * @param zone the preferred zone
 * @param part the requested page
 * @param read the required read consistency
 */
public record ServiceQuery(
        ServiceKey service, Filter filter, String selector, PreferredZone zone, Part part, ReadOptions read) {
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
    public record Part(long limit, String token) {
        public static final Part ALL = new Part(0, "");
    }
}
