package io.serviceregistry.node.api.view;

import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.NamespaceSelector;
import java.util.List;
import java.util.function.Predicate;

/** Finds the namespaces that a caller may have meant when it named a service that does not exist. */
public final class OtherNamespaces {

    /** Bounds the cost of a lookup that finds nothing to about a millisecond. */
    private static final int MAX_SEARCHED = 1_000;

    private static final int MAX_RETURNED = 10;

    private OtherNamespaces() {}

    /** Returns the namespaces in which a visible service has the name of the missing one, sorted. */
    public static List<String> of(CatalogView view, String missing, Predicate<ServiceKey> visible) {
        return view.namespaces()
                .filter(namespace -> NamespaceSelector.covers(NamespaceSelector.ALL, namespace))
                .limit(MAX_SEARCHED)
                .map(namespace -> new ServiceKey(namespace, missing))
                .filter(key -> view.sizeOf(key) > 0 && visible.test(key))
                .limit(MAX_RETURNED)
                .map(ServiceKey::namespace)
                .toList();
    }
}
