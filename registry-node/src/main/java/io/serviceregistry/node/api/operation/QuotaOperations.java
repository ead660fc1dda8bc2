package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.api.view.ResultPage;
import io.serviceregistry.node.api.view.UsageRanking;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.quota.Quota;
import io.serviceregistry.node.core.quota.QuotaImage;
import io.serviceregistry.node.core.quota.SetQuota;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.proto.v1.ListUsageRequest;
import io.serviceregistry.proto.v1.ListUsageResponse;
import io.serviceregistry.proto.v1.SetQuotaRequest;
import io.serviceregistry.proto.v1.SetQuotaResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * API operations that set the quotas of namespaces and list their usage. They fail like those of {@link RegistrationOperations} and
 * {@link DiscoveryOperations}. Thread-safe and non-blocking.
 */
public final class QuotaOperations {
    /** Far above any heap, and far below an overflow. */
    private static final long MAX_QUOTA = 1L << 40;

    private static final int MAX_LARGEST_SERVICES = 10;

    private final UsageRanking ranking = new UsageRanking();
    private final String clusterId;
    private final AuthorizedCatalogReader reads;
    private final ApiCommandSubmitter submissions;
    private final ResponseHeaderMapper headers;

    public QuotaOperations(
            String clusterId,
            AuthorizedCatalogReader reads,
            ApiCommandSubmitter submissions,
            ResponseHeaderMapper headers) {
        this.clusterId = clusterId;
        this.reads = reads;
        this.submissions = submissions;
        this.headers = headers;
    }

    /** Replaces the quota of a namespace. A limit of 0 means that there is none. */
    public CompletableFuture<SetQuotaResponse> setQuota(ApiCaller caller, SetQuotaRequest request) {
        if (!request.hasMaxInstances() && !request.hasMaxSizeBytes()) {
            throw new FieldValidationException(
                    "max_instances", "", "max_instances, max_size_bytes or both; 0 removes the quota");
        }
        SetQuota command = new SetQuota(
                InstanceValidator.namespace("namespace", request.getNamespace()),
                FieldValidator.number("max_instances", request.getMaxInstances(), 0, MAX_QUOTA),
                FieldValidator.number("max_size_bytes", request.getMaxSizeBytes(), 0, MAX_QUOTA));
        var id = RequestFields.requestId(request.hasRequestId(), request.getRequestId());
        return submissions
                .submit(caller, ApiRequestKind.OVERRULE, WritePriority.LEAVE, id, command)
                .thenApply(result -> SetQuotaResponse.newBuilder()
                        .setHeader(headers.of(result.position()))
                        .setUnchanged(CommandOutcome.isUnchanged(result.outcome()))
                        .build());
    }

    /** Returns a page of the namespaces that have data or a quota, and whose usage the caller may see, sorted by name. */
    public CompletableFuture<Supplier<ListUsageResponse>> listUsage(ApiCaller caller, ListUsageRequest request) {
        var read = RequestFields.read(request.getRead());
        int size = PageSize.ofField(request.getPageSize());
        PageTokenCodec tokens = PageTokenCodec.ofUsage(clusterId);
        String after = request.getPageToken().isEmpty() ? Quota.CLUSTER : tokens.decode(request.getPageToken());
        return reads.view(caller, RequiredPermission.ANY_GRANT, read).thenApply(from -> {
            QuotaImage quotas = from.view().quotas();
            Stream<String> rest = Stream.of(
                            quotas.usage().navigableKeySet(), quotas.quotas().navigableKeySet())
                    .flatMap(names -> names.tailSet(after, false).stream()
                            .filter(namespace -> from.permissions().canSeeUsage(namespace))
                            .limit(size + 1L))
                    .distinct()
                    .sorted();
            ResultPage<String> page = ResultPage.first(from, rest, size, tokens::after);
            List<UsageRanking.User> largest = ranking.largestServices(from.view(), Quota.CLUSTER, from.permissions())
                    .limit(MAX_LARGEST_SERVICES)
                    .toList();
            return () -> response(page, largest);
        });
    }

    private ListUsageResponse response(ResultPage<String> page, List<UsageRanking.User> largest) {
        QuotaImage quotas = page.from().view().quotas();
        ListUsageResponse.Builder response = ListUsageResponse.newBuilder()
                .setHeader(headers.of(page.from()))
                .setDataSizeBytes(quotas.bytes())
                .setMaxDataSizeBytes(quotas.maxBytes())
                .setNextPageToken(page.nextPageToken());
        for (String namespace : page.items()) {
            response.addNamespacesBuilder()
                    .setNamespace(namespace)
                    .setInstances(quotas.usageOf(namespace).instances())
                    .setSizeBytes(quotas.usageOf(namespace).bytes())
                    .setMaxInstances(quotas.quotaOf(namespace).maxInstances())
                    .setMaxSizeBytes(quotas.quotaOf(namespace).maxBytes());
        }
        for (UsageRanking.User service : largest) {
            response.addLargestServicesBuilder()
                    .setNamespace(service.key().namespace())
                    .setService(service.key().service())
                    .setInstances(service.instances())
                    .setSizeBytes(service.bytes());
        }
        return response.build();
    }
}
