package io.serviceregistry.node.service;

import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;
import java.util.stream.Stream;

/** Finds services by name, ignoring case. Searches prefix by prefix, so the cost hardly depends on the number of services. */
final class Spellings {
    /** Limits the search if a service name is registered in thousands of case variants. */
    private static final int MAX_SPELLINGS = 16;

    private Spellings() {}

    /** Returns the registered services whose names differ from the given one at most in case, lower-case variants first. */
    static List<ServiceKey> of(ServiceKey service, CatalogView view) {
        String namespace = service.namespace();
        List<String> beginnings = List.of("");
        for (int i = 0; i < service.service().length(); i++) {
            char letter = service.service().charAt(i);
            beginnings = beginnings.stream()
                    .flatMap(begun ->
                            Stream.of(begun + Character.toLowerCase(letter), begun + Character.toUpperCase(letter)))
                    .distinct()
                    .filter(begun -> beginsAName(new ServiceKey(namespace, begun), view))
                    .limit(MAX_SPELLINGS)
                    .toList();
        }
        return beginnings.stream()
                .map(name -> new ServiceKey(namespace, name))
                .filter(view.image().services()::containsKey)
                .toList();
    }

    private static boolean beginsAName(ServiceKey begun, CatalogView view) {
        ServiceKey next = view.image().services().ceilingKey(begun);
        return next != null
                && next.namespace().equals(begun.namespace())
                && next.service().startsWith(begun.service());
    }
}
