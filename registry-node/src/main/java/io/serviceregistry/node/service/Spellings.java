package io.serviceregistry.node.service;

import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;
import java.util.stream.Stream;

/** Finds the services that have a name in any letter case. It goes letter by letter, so the number of other services hardly counts. */
final class Spellings {
    /** Bounds the work where somebody has registered one name in thousands of ways. */
    private static final int MAX_SPELLINGS = 16;

    private Spellings() {}

    /** Small letters first. */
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
