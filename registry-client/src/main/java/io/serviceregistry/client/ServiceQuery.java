package io.serviceregistry.client;

import io.serviceregistry.internal.ServiceName;
import java.util.Objects;

/**
 * An immutable query for the instances of one service. Start with {@link #of} and change the defaults with the {@code with} methods.
 *
 * @param namespace the namespace of the service
 * @param service the name of the service
 * @param filter the statuses to include
 * @param selector a selector on tags, zone and metadata, or empty to match all instances. Every term must match, such as {@code version=2},
 *     {@code zone in (a,b)} or {@code !canary}
 * @param zone the zone whose instances are preferred
 * @param page the page of the result to return
 * @param leaseState whether to include {@link Instance#renewals} and {@link Instance#leaseRemaining}. They change constantly, and without
 *     them the node can serve a cached response
 * @param read the consistency of the read
 */
public record ServiceQuery(
        String namespace,
        String service,
        InstanceFilter filter,
        String selector,
        PreferredZone zone,
        Page page,
        boolean leaseState,
        ReadOptions read) {

    public ServiceQuery {
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(service, "service");
        Objects.requireNonNull(filter, "filter");
        Objects.requireNonNull(selector, "selector");
        Objects.requireNonNull(zone, "zone");
        Objects.requireNonNull(page, "page");
        Objects.requireNonNull(read, "read");
    }

    /**
     * The zone preference of a query. If the zone has enough healthy matching instances, only that zone's instances are returned. Otherwise
     * the result covers all zones, and {@link ServiceInstances#spilledOver} is true.
     *
     * @param name the preferred zone, or empty for no preference
     * @param minInstances the minimum number of healthy instances in the zone, 1 to 100,000; must be 1 without a preference
     */
    public record PreferredZone(String name, int minInstances) {

        /** The preference that treats all zones equally. */
        public static final PreferredZone NONE = new PreferredZone("", 1);

        public PreferredZone {
            Objects.requireNonNull(name, "name");
            if (minInstances <= 0) {
                throw new IllegalArgumentException("minInstances: " + minInstances + " (expected: > 0)");
            }
            if (name.isEmpty() && minInstances != 1) {
                throw new IllegalArgumentException("minInstances: " + minInstances + " (expected: 1 without a zone)");
            }
        }

        /** Returns true if no zone is preferred. */
        public boolean isNone() {
            return name.isEmpty();
        }
    }

    /**
     * The pagination of a query. Instances are sorted by id.
     *
     * @param limit the maximum number of instances to return, 1 to 100,000, or 0 for no limit
     * @param token the token from the previous page, or empty for the first page. Between pages, only the limit, the lease state option and
     *     the read consistency of the query may change
     */
    public record Page(int limit, String token) {

        /** The pagination that returns all instances in one response. */
        public static final Page ALL = new Page(0, "");

        public Page {
            if (limit < 0) {
                throw new IllegalArgumentException("limit: " + limit + " (expected: >= 0)");
            }
            Objects.requireNonNull(token, "token");
        }
    }

    /** Returns a linearizable query for all healthy instances of {@code NAMESPACE/SERVICE}, or of a service in the client's namespace. */
    public static ServiceQuery of(String service) {
        ServiceName name = ServiceName.parse(service);
        return new ServiceQuery(
                name.namespace(),
                name.service(),
                InstanceFilter.HEALTHY,
                "",
                PreferredZone.NONE,
                Page.ALL,
                true,
                ReadOptions.linearizable());
    }

    /** Returns a copy of this query for the given namespace. */
    public ServiceQuery inNamespace(String namespace) {
        return new ServiceQuery(namespace, service, filter, selector, zone, page, leaseState, read);
    }

    /** Returns a copy of this query with the given status filter. */
    public ServiceQuery withFilter(InstanceFilter filter) {
        return new ServiceQuery(namespace, service, filter, selector, zone, page, leaseState, read);
    }

    /** Returns a copy of this query with the given selector on tags, zone and metadata. */
    public ServiceQuery withSelector(String selector) {
        return new ServiceQuery(namespace, service, filter, selector, zone, page, leaseState, read);
    }

    /** Returns a copy of this query that prefers the given zone while it has a healthy instance. An empty zone removes the preference. */
    public ServiceQuery withPreferredZone(String zone) {
        return withPreferredZone(zone, 1);
    }

    /**
     * Returns a copy of this query that prefers the given zone while it has at least {@code minInZone} healthy instances.
     *
     * @throws IllegalArgumentException if {@code minInZone} is not positive, or is not 1 for an empty zone
     */
    public ServiceQuery withPreferredZone(String zone, int minInZone) {
        PreferredZone preferred = new PreferredZone(zone, minInZone);
        return new ServiceQuery(namespace, service, filter, selector, preferred, page, leaseState, read);
    }

    /** Returns a copy of this query that returns at most {@code limit} instances per page, or all instances if it is 0. */
    public ServiceQuery withLimit(int limit) {
        return new ServiceQuery(
                namespace, service, filter, selector, zone, new Page(limit, page.token()), leaseState, read);
    }

    /** Returns a copy of this query that requests the page with the given token. */
    public ServiceQuery withPageToken(String pageToken) {
        return new ServiceQuery(
                namespace, service, filter, selector, zone, new Page(page.limit(), pageToken), leaseState, read);
    }

    /**
     * Returns a copy of this query that omits the lease state: {@link Instance#renewals} is 0 and {@link Instance#leaseRemaining} is null.
     */
    public ServiceQuery withoutLeaseState() {
        return new ServiceQuery(namespace, service, filter, selector, zone, page, false, read);
    }

    /** Returns a copy of this query with the given read consistency. */
    public ServiceQuery withRead(ReadOptions read) {
        return new ServiceQuery(namespace, service, filter, selector, zone, page, leaseState, read);
    }
}
