package io.serviceregistry.node.protocol.common;

import io.serviceregistry.node.api.search.UnavailableService;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;

/** Selects the unavailable services that both the metrics and the web UI report. */
public final class ReportedOutages {
    private static final String CONSUL_NODE_NAMESPACE_PREFIX = ConsulOriginFields.nodeNamespace("");

    private ReportedOutages() {}

    /** Returns the unavailable services, except those that only store a Consul node. Must not run on an event loop. */
    public static List<UnavailableService> listIn(CatalogView view, long wallMillis) {
        return UnavailableService.listIn(view, wallMillis).stream()
                .filter(service -> isReported(view, service.key()))
                .toList();
    }

    /** Returns false for a service that only stores a Consul node, or whose namespace has its home in another cluster. */
    public static boolean isReported(CatalogView view, ServiceKey service) {
        return !service.namespace().startsWith(CONSUL_NODE_NAMESPACE_PREFIX)
                && view.federation().homeOf(service.namespace()).isEmpty();
    }
}
