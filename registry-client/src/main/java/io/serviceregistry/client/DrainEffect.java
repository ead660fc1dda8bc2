package io.serviceregistry.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The effect of a {@link Drain} on the state just before it.
 *
 * @param header the responding node and the revision of the response
 * @param registered the number of registered instances that the override applies to
 * @param services the first 1,000 services that lose more than half of their healthy instances, starting with those that lose all
 * @param uncoveredNamespaces the number of healthy instances that match in each other namespace that the caller may see, sorted by name
 * @param expiresAfter the lifetime of the override, or zero if it never expires
 */
public record DrainEffect(
        AnswerHeader header,
        int registered,
        List<ServiceImpact> services,
        Map<String, Integer> uncoveredNamespaces,
        Duration expiresAfter) {
    public DrainEffect {
        services = List.copyOf(services);
        uncoveredNamespaces = Collections.unmodifiableMap(new TreeMap<>(uncoveredNamespaces));
    }
}
