package io.serviceregistry.node.protocol.grpc.service;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.WatchRequest;

/** Validates the request fields that only some methods of {@code FederationService} accept. Ignoring them would mislead the caller. */
final class FederationFields {
    private static final String INSTANCES = "/namespaces/{namespace}/services/{service}/instances";

    private FederationFields() {}

    static void requireNoCluster(DiscoverRequest request) {
        requireAbsent("cluster", request.getCluster(), "DiscoverInCluster", "/v1/clusters/{cluster}" + INSTANCES);
    }

    static void requireNoCluster(ListServicesRequest request) {
        requireAbsent(
                "cluster",
                request.getCluster(),
                "ListServicesInCluster",
                "/v1/clusters/{cluster}/namespaces/{namespace}/services");
    }

    static void requireNoCluster(WatchRequest request) {
        requireAbsent("cluster", request.getCluster(), "WatchInCluster", "/v1/clusters/{cluster}/watch");
    }

    static void requireNoMinHealthy(DiscoverRequest request) {
        requireAbsent("min_healthy", text(request.getMinHealthy()), "DiscoverWithFailover", "/v1/failover" + INSTANCES);
    }

    static void requireNoMinHealthy(WatchRequest request) {
        requireAbsent("min_healthy", text(request.getMinHealthy()), "WatchWithFailover", "/v1/failover/watch");
    }

    private static String text(int number) {
        return number == 0 ? "" : Integer.toUnsignedString(number);
    }

    private static void requireAbsent(String field, String value, String method, String route) {
        if (!value.isEmpty()) {
            throw new FieldValidationException(
                    field, value, "absent; only FederationService." + method + ", or GET " + route + ", accepts it");
        }
    }
}
