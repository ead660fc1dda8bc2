package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.NamespacesQuery;
import io.serviceregistry.client.UsagePage;
import io.serviceregistry.proto.v1.ListUsageRequest;
import io.serviceregistry.proto.v1.ListUsageResponse;
import io.serviceregistry.proto.v1.SetQuotaRequest;

/** Converts the messages of {@code QuotaService}. The sender sets the request id. */
public final class ClientQuotaMapper {
    private ClientQuotaMapper() {}

    public static SetQuotaRequest.Builder set(String namespace, long maxInstances, long maxSizeBytes) {
        return SetQuotaRequest.newBuilder()
                .setNamespace(namespace)
                .setMaxInstances(maxInstances)
                .setMaxSizeBytes(maxSizeBytes);
    }

    public static ListUsageRequest list(NamespacesQuery query) {
        return ListUsageRequest.newBuilder()
                .setPageSize(query.pageSize())
                .setPageToken(query.pageToken())
                .setRead(ClientRequestMapper.read(query.read()))
                .build();
    }

    public static UsagePage page(ListUsageResponse response) {
        return new UsagePage(
                ClientResponseMapper.header(response.getHeader()),
                response.getDataSizeBytes(),
                response.getMaxDataSizeBytes(),
                response.getNamespacesList().stream()
                        .map(wire -> new UsagePage.NamespaceUsage(
                                wire.getNamespace(),
                                wire.getInstances(),
                                wire.getSizeBytes(),
                                wire.getMaxInstances(),
                                wire.getMaxSizeBytes()))
                        .toList(),
                response.getLargestServicesList().stream()
                        .map(wire -> new UsagePage.ServiceUsage(
                                wire.getNamespace(), wire.getService(), wire.getInstances(), wire.getSizeBytes()))
                        .toList(),
                response.getNextPageToken());
    }
}
