package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Selects the instances that a watch covers.
 *
 * @param services the watched services, or empty for the whole namespace
 * @param predicate selects among their instances; evaluated before and after each change, so it must depend only on the instance
 */
public record WatchFilter(String namespace, SortedSet<String> services, Predicate<InstanceView> predicate) {
    boolean covers(ServiceKey service) {
        return service.namespace().equals(namespace) && (services.isEmpty() || services.contains(service.service()));
    }

    /** Returns true if the instance is non-null and satisfies the predicate. Assumes that its service is covered. */
    boolean matches(@Nullable InstanceView instance) {
        return instance != null && predicate.test(instance);
    }
}
