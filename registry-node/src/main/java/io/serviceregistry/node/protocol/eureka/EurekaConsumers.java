package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.node.api.view.AuthorizedNamespaceView;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.BoundedCache;
import io.serviceregistry.node.api.view.CaseInsensitiveServiceFinder;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.protocol.eureka.model.EurekaAppNames;
import io.serviceregistry.node.protocol.eureka.model.EurekaVipIndex;
import java.util.List;

/**
 * Records the callers of Eureka's fetches as consumers. A VIP or a bare instance id names no service, and its response is shared between
 * callers, so the services in each such response are cached. Thread-safe.
 */
final class EurekaConsumers {
    /** Maximum memory of the cache, enough for several thousand VIPs. */
    private static final int MAX_BYTES = 2 << 20;

    private static final int ENTRY_BYTES = 256;

    private record Selection(EurekaQuery query, AuthorizedNamespaceView.VisibilityKey audience) {}

    private final BoundedCache<Selection, List<ServiceKey>> matched = BoundedCache.expiring(
            MAX_BYTES,
            (key, services) -> ENTRY_BYTES
                    + 2L * key.query().name().length()
                    + 8L * (services.size() + key.audience().services().size()));

    /** Caches the services in the result of a query, if the query does not name them. */
    void onResult(EurekaQuery query, AuthorizedNamespaceView view, EurekaQuery.Result result) {
        if (!isWholeCatalog(query) && query.app().isEmpty()) {
            matched.put(
                    new Selection(query, view.visibilityKey()),
                    result.instances().stream()
                            .map(listed -> listed.view().instance().key().service())
                            .distinct()
                            .toList());
        }
    }

    /** Records a fetch whose response has been built. If its services are no longer cached, it counts for the whole namespace. */
    void recordRead(EurekaQuery query, AuthorizedNamespaceView view) {
        AuthorizedReadView from = view.from();
        if (isWholeCatalog(query)) {
            from.recordNamespaceRead(view.namespace());
        } else if (!query.app().isEmpty()) {
            recordName(view, query.app());
        } else {
            List<ServiceKey> services =
                    matched.find(new Selection(query, view.visibilityKey())).orElse(null);
            if (services == null) {
                from.recordNamespaceRead(view.namespace());
            } else if (services.isEmpty() && query.kind() != EurekaQuery.Kind.INSTANCE) {
                // A VIP usually equals the name of its service, which may have lost all instances.
                recordName(view, EurekaVipIndex.withoutPort(query.name()));
            } else {
                services.forEach(from::recordRead);
            }
        }
    }

    private static void recordName(AuthorizedNamespaceView view, String name) {
        AuthorizedReadView from = view.from();
        ServiceKey service = new ServiceKey(view.namespace(), EurekaAppNames.toService(name));
        if (from.permissions().canDiscover(service)) {
            from.recordRead(service);
        } else {
            // The caller's permission may be for another spelling.
            CaseInsensitiveServiceFinder.of(service, from.view()).forEach(from::recordRead);
        }
    }

    private static boolean isWholeCatalog(EurekaQuery query) {
        return query.kind() == EurekaQuery.Kind.ALL || query.kind() == EurekaQuery.Kind.DELTA;
    }
}
