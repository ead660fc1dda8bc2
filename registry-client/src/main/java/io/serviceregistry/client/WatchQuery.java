package io.serviceregistry.client;

import io.serviceregistry.internal.ServiceName;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * An immutable query that selects the instances to watch.
 *
 * @param namespace the namespace to watch, {@code *} for all, or empty for that of the client
 * @param services the services to watch, at most 100, or empty for the whole namespace
 * @param filter the statuses to include; an instance that stops matching is reported as {@code LEFT}
 * @param selector a selector on tags, zone and metadata, or empty to match all instances. Every term must match, such as {@code version=2},
 *     {@code zone in (a,b)} or {@code !canary}
 * @param read the read consistency of the initial state
 */
public record WatchQuery(
        String namespace, List<String> services, InstanceFilter filter, String selector, ReadOptions read) {

    public WatchQuery {
        Objects.requireNonNull(namespace, "namespace");
        services = List.copyOf(services);
        Objects.requireNonNull(filter, "filter");
        Objects.requireNonNull(selector, "selector");
        Objects.requireNonNull(read, "read");
    }

    /**
     * Returns a query for the healthy instances of the given services in the client's namespace, or of all its services if none is given.
     * The watch starts from the latest state.
     *
     * @param services names, or names of the form {@code NAMESPACE/SERVICE} that all have the same namespace
     */
    public static WatchQuery of(String... services) {
        List<ServiceName> names = Stream.of(services).map(ServiceName::parse).toList();
        if (names.stream().map(ServiceName::namespace).distinct().count() > 1) {
            throw new IllegalArgumentException(
                    "services: " + names + " (expected: all with the same namespace, or all without one)");
        }
        return new WatchQuery(
                names.isEmpty() ? "" : names.get(0).namespace(),
                names.stream().map(ServiceName::service).toList(),
                InstanceFilter.HEALTHY,
                "",
                ReadOptions.linearizable());
    }

    /** Returns a copy of this query for the given namespace. */
    public WatchQuery inNamespace(String namespace) {
        return new WatchQuery(namespace, services, filter, selector, read);
    }

    /** Returns a copy of this query with the given status filter. */
    public WatchQuery withFilter(InstanceFilter filter) {
        return new WatchQuery(namespace, services, filter, selector, read);
    }

    /** Returns a copy of this query with the given selector on tags, zone and metadata. */
    public WatchQuery withSelector(String selector) {
        return new WatchQuery(namespace, services, filter, selector, read);
    }

    /** Returns a copy of this query with the given read consistency for the initial state. */
    public WatchQuery withRead(ReadOptions read) {
        return new WatchQuery(namespace, services, filter, selector, read);
    }
}
