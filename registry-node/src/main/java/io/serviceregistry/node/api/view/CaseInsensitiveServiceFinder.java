package io.serviceregistry.node.api.view;

import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;
import java.util.stream.Stream;

/** Finds services by name, ignoring case. Searches prefix by prefix, so the cost hardly depends on the number of services. */
public final class CaseInsensitiveServiceFinder {
    /** Limits the search if a service name is registered in thousands of case variants. */
    private static final int MAX_VARIANTS = 16;

    private CaseInsensitiveServiceFinder() {}

    /** Returns the registered services whose names differ from the given one at most in case, lower-case variants first. */
    public static List<ServiceKey> of(ServiceKey service, CatalogView view) {
        return find(service, view, MAX_VARIANTS);
    }

    /** Like {@link #of}, but returns every variant, in the order of the catalog. */
    public static List<ServiceKey> all(ServiceKey service, CatalogView view) {
        return find(service, view, Integer.MAX_VALUE).stream().sorted().toList();
    }

    private static List<ServiceKey> find(ServiceKey service, CatalogView view, int maxVariants) {
        String namespace = service.namespace();
        List<String> prefixes = List.of("");
        for (int i = 0; i < service.service().length() && !prefixes.isEmpty(); i++) {
            char letter = service.service().charAt(i);
            prefixes = prefixes.stream()
                    .flatMap(prefix ->
                            Stream.of(prefix + Character.toLowerCase(letter), prefix + Character.toUpperCase(letter)))
                    .distinct()
                    .filter(prefix -> isNamePrefix(new ServiceKey(namespace, prefix), view))
                    .limit(maxVariants)
                    .toList();
        }
        return prefixes.stream()
                .map(name -> new ServiceKey(namespace, name))
                .filter(view.image().services()::containsKey)
                .toList();
    }

    private static boolean isNamePrefix(ServiceKey prefix, CatalogView view) {
        ServiceKey next = view.image().services().ceilingKey(prefix);
        return next != null
                && next.namespace().equals(prefix.namespace())
                && next.service().startsWith(prefix.service());
    }
}
