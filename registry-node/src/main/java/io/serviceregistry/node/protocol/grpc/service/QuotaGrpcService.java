package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.AdminOperations;
import io.serviceregistry.node.api.operation.NamespaceLister;
import io.serviceregistry.node.api.view.UsageRanking;
import io.serviceregistry.node.core.quota.QuotaImage;
import io.serviceregistry.node.mapper.ResponseHeaderMapper;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.proto.v1.ListUsageRequest;
import io.serviceregistry.proto.v1.ListUsageResponse;
import io.serviceregistry.proto.v1.QuotaServiceGrpc;
import io.serviceregistry.proto.v1.SetQuotaRequest;
import io.serviceregistry.proto.v1.SetQuotaResponse;

/** Serves the gRPC {@code QuotaService} by calling {@link NamespaceLister} and {@link AdminOperations}. */
final class QuotaGrpcService extends QuotaServiceGrpc.QuotaServiceImplBase {
    private final NamespaceLister namespaces;
    private final AdminOperations administration;
    private final ResponseHeaderMapper headers;

    QuotaGrpcService(NamespaceLister namespaces, AdminOperations administration, ResponseHeaderMapper headers) {
        this.namespaces = namespaces;
        this.administration = administration;
        this.headers = headers;
    }

    @Override
    public void setQuota(SetQuotaRequest request, StreamObserver<SetQuotaResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> administration.setQuota(
                        caller,
                        GrpcRequestMapper.request(request.hasRequestId(), request.getRequestId()),
                        request.getNamespace(),
                        maxInstances(request),
                        request.getMaxSizeBytes()),
                position -> SetQuotaResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void listUsage(ListUsageRequest request, StreamObserver<ListUsageResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> namespaces.usagePage(
                        caller,
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        GrpcRequestMapper.read(request.getRead())),
                this::response);
    }

    private static long maxInstances(SetQuotaRequest request) {
        if (!request.hasMaxInstances() && !request.hasMaxSizeBytes()) {
            throw new FieldValidationException(
                    "max_instances", "", "max_instances, max_size_bytes or both; 0 removes the quota");
        }
        return request.getMaxInstances();
    }

    private ListUsageResponse response(NamespaceLister.UsagePage page) {
        QuotaImage quotas = page.from().view().quotas();
        ListUsageResponse.Builder response = ListUsageResponse.newBuilder()
                .setHeader(headers.of(page.from()))
                .setDataSizeBytes(quotas.bytes())
                .setMaxDataSizeBytes(quotas.maxBytes())
                .setNextPageToken(page.nextPageToken());
        for (String namespace : page.namespaces()) {
            response.addNamespacesBuilder()
                    .setNamespace(namespace)
                    .setInstances(quotas.usageOf(namespace).instances())
                    .setSizeBytes(quotas.usageOf(namespace).bytes())
                    .setMaxInstances(quotas.quotaOf(namespace).maxInstances())
                    .setMaxSizeBytes(quotas.quotaOf(namespace).maxBytes());
        }
        for (UsageRanking.User service : page.largestServices()) {
            response.addLargestServicesBuilder()
                    .setNamespace(service.key().namespace())
                    .setService(service.key().service())
                    .setInstances(service.instances())
                    .setSizeBytes(service.bytes());
        }
        return response.build();
    }
}
