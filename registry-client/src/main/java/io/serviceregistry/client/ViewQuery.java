package io.serviceregistry.client;

import io.serviceregistry.internal.ServiceName;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable query for a {@link ServiceView}. Start with {@link #of} and change the defaults with the {@code with} methods.
 *
 * @param namespace the namespace of the service
 * @param service the name of the service
 * @param selector a selector on tags, zone and metadata, or empty to match all instances. Every term must match, such as {@code version=2},
 *     {@code zone in (a,b)} or {@code !canary}
 * @param cacheDirectory the directory in which the view saves its instances, so that a later process can start while the registry is
 *     unreachable; null disables the cache
 * @param fallback the URIs to use while the view has no other data, such as {@code http://10.0.0.7:8080}
 * @param passingOnly whether the view contains only the {@linkplain Instance#passing passing} instances
 */
public record ViewQuery(
        String namespace,
        String service,
        String selector,
        @Nullable Path cacheDirectory,
        List<String> fallback,
        boolean passingOnly) {

    public ViewQuery {
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(service, "service");
        Objects.requireNonNull(selector, "selector");

        fallback = List.copyOf(fallback);
    }

    /**
     * Returns a query for all instances of {@code NAMESPACE/SERVICE}, or of a service in the client's namespace, without a cache or
     * fallback addresses.
     */
    public static ViewQuery of(String service) {
        ServiceName name = ServiceName.parse(service);
        return new ViewQuery(name.namespace(), name.service(), "", null, List.of(), false);
    }

    /** Returns a copy of this query for the given namespace. */
    public ViewQuery inNamespace(String namespace) {
        return new ViewQuery(namespace, service, selector, cacheDirectory, fallback, passingOnly);
    }

    /** Returns a copy of this query with the given selector on tags, zone and metadata. */
    public ViewQuery withSelector(String selector) {
        return new ViewQuery(namespace, service, selector, cacheDirectory, fallback, passingOnly);
    }

    /**
     * Returns a copy of this query for the {@linkplain Instance#passing passing} instances only. The view contains no others, so a balancer
     * over it has no panic mode and no last resort. It also retains no instances after the registry has lost its data.
     */
    public ViewQuery withPassingOnly() {
        return new ViewQuery(namespace, service, selector, cacheDirectory, fallback, true);
    }

    /** Returns a copy of this query that caches the view in the given directory, which is created if necessary. */
    public ViewQuery withCache(Path cacheDirectory) {
        return new ViewQuery(namespace, service, selector, cacheDirectory, fallback, passingOnly);
    }

    /** Returns a copy of this query with the URIs to use if there is no cache file and the registry has not been reached yet. */
    public ViewQuery withFallback(String... uris) {
        return new ViewQuery(namespace, service, selector, cacheDirectory, List.of(uris), passingOnly);
    }
}
