package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.FeatureLevelRequiredException;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.state.StateImage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Lists the replicated history of changes to a service's instances and their authors, with pagination. Thread-safe and non-blocking. */
public final class ServiceHistoryReader {

    /** A page of history entries, newest first. {@code nextPageToken} is empty on the last page. */
    public record Page(AuthorizedReadView from, List<ChangeHistoryRecord> entries, String nextPageToken) {}

    private final String clusterId;
    private final AuthorizedCatalogReader reads;
    private final Executor scans;

    /** @param scans searches the history of all services, which takes too long for an event loop */
    public ServiceHistoryReader(
            String clusterId, ConsistentViewProvider consistency, AdmissionControl admission, Executor scans) {
        this.scans = scans;
        this.clusterId = clusterId;
        this.reads = new AuthorizedCatalogReader(consistency, admission);
    }

    /**
     * Returns a page of the history of a service. Fails like the methods of {@link DiscoveryOperations}.
     *
     * @param instanceId empty for all instances
     * @param pageSize 0 for the default
     */
    public CompletableFuture<Page> page(
            ApiCaller caller,
            ServiceKey service,
            String instanceId,
            long pageSize,
            String pageToken,
            ReadConsistencyParameters read) {
        ServiceKey key = InstanceValidator.service("", service);
        if (!instanceId.isEmpty()) {
            FieldValidator.visible("instance_id", instanceId, InstanceValidator.MAX_NAME_BYTES);
        }
        int size = PageSize.of(pageSize);
        PageTokenCodec tokens =
                PageTokenCodec.ofHistory(clusterId, reads.admission().foundingId(), key, instanceId);
        long before = pageToken.isEmpty() ? Long.MAX_VALUE : tokens.number(tokens.decode(pageToken));
        return reads.view(caller, RequiredPermission.toReadHistory(key), read)
                .thenApplyAsync(
                        from -> {
                            StateImage image = from.view().image();
                            if (image.featureLevel() < FeatureLevel.ACCESS_CONTROL) {
                                throw new FeatureLevelRequiredException(
                                        FeatureLevel.ACCESS_CONTROL, image.featureLevel());
                            }
                            List<ChangeHistoryRecord> found =
                                    image.history().headMap(before, false).descendingMap().values().stream()
                                            .filter(entry ->
                                                    entry.key().service().equals(key)
                                                            && (instanceId.isEmpty()
                                                                    || entry.key()
                                                                            .instanceId()
                                                                            .equals(instanceId)))
                                            .limit(size + 1L)
                                            .toList();
                            from.requireKnown(() -> !found.isEmpty());
                            return found.size() > size
                                    ? new Page(
                                            from,
                                            found.subList(0, size),
                                            tokens.after(Long.toString(
                                                    found.get(size - 1).number())))
                                    : new Page(from, found, "");
                        },
                        scans);
    }
}
