package io.serviceregistry.node.protocol.xds;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.List;

/** The catalogs from which the endpoint list of a name is read, or the reason why there are none. */
sealed interface XdsEndpointSource {
    /**
     * The catalogs that can be read.
     *
     * @param views the views in failover order; not empty
     * @param uncertainty the reason why an empty list may be wrong, or an empty string if it would be correct
     */
    record Readable(List<AuthorizedReadView> views, String uncertainty) implements XdsEndpointSource {
        /** Returns the number of instances that a service has in all views. */
        int sizeOf(ServiceKey service) {
            return views.stream().mapToInt(each -> each.view().sizeOf(service)).sum();
        }
    }

    /** The links to remote clusters do not provide the namespace, so a client must drop the endpoints that it has. */
    record NotMirrored(String message) implements XdsEndpointSource {}

    /** No mirror has been synchronized yet, or the local state is too old, so a client should keep the endpoints that it has. */
    record NotSynchronized(String message) implements XdsEndpointSource {}
}
