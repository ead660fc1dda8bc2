package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.NamespaceSelector;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Selects the instances that a watch covers. Both predicates are evaluated before and after each change, so they must depend only on the
 * instance.
 *
 * @param namespace a {@link NamespaceSelector}
 * @param services the watched services, or empty for the whole namespace
 * @param selector selects among their instances, regardless of health. A live one that it selects puts the retained ones of its service on
 *     {@linkplain InstanceView#standby standby}
 * @param health selects among those by health
 */
public record WatchFilter(
        String namespace,
        SortedSet<String> services,
        Predicate<InstanceView> selector,
        Predicate<InstanceView> health) {

    /** Creates a filter that accepts every status. */
    public WatchFilter(String namespace, SortedSet<String> services, Predicate<InstanceView> selector) {
        this(namespace, services, selector, any -> true);
    }

    /** Returns true if the filter names each of its services, because it has a list of names and one namespace. */
    public boolean namesServices() {
        return !services.isEmpty() && !NamespaceSelector.isAll(namespace);
    }

    public boolean covers(ServiceKey service) {
        return NamespaceSelector.covers(namespace, service.namespace())
                && (services.isEmpty() || services.contains(service.service()));
    }

    /** Returns true if the instance is non-null and satisfies both predicates. Assumes that its service is covered. */
    public boolean matches(@Nullable InstanceView instance) {
        return instance != null && health.test(instance) && selector.test(instance);
    }
}
