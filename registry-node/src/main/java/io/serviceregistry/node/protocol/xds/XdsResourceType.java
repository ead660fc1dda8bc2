package io.serviceregistry.node.protocol.xds;

import io.serviceregistry.node.api.error.FieldValidationException;

/** The types of resources that this server provides. */
enum XdsResourceType {
    /** The listener discovery service (LDS). */
    LISTENER("envoy.config.listener.v3.Listener"),
    /** The route discovery service (RDS). */
    ROUTES("envoy.config.route.v3.RouteConfiguration"),
    /** The cluster discovery service (CDS). */
    CLUSTER("envoy.config.cluster.v3.Cluster"),
    /** The endpoint discovery service (EDS). */
    ENDPOINTS("envoy.config.endpoint.v3.ClusterLoadAssignment");

    private final String message;
    private final String url;

    XdsResourceType(String message) {
        this.message = message;
        this.url = XdsMessageWriter.typeUrl(message);
    }

    /** Returns the type with the given URL, or throws {@link FieldValidationException} if it is not served. */
    static XdsResourceType of(String url) {
        for (XdsResourceType type : values()) {
            if (type.url.equals(url)) {
                return type;
            }
        }
        throw new FieldValidationException(
                "type_url", url, "the type URL of a v3 Listener, RouteConfiguration, Cluster or ClusterLoadAssignment");
    }

    String message() {
        return message;
    }

    String url() {
        return url;
    }
}
