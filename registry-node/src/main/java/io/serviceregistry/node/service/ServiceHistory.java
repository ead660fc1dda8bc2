package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.model.Deed;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.state.StateImage;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists the replicated history of changes to a service's instances and their authors, with pagination. Thread-safe and non-blocking. */
public final class ServiceHistory {
    static final int MAX_PAGE_SIZE = 1_000;
    static final int DEFAULT_PAGE_SIZE = 100;

    /** A page of history entries, newest first. {@code nextPageToken} is empty on the last page. */
    public record Page(ReadView from, List<Deed> deeds, String nextPageToken) {}

    private final String clusterId;
    private final Reads reads;

    public ServiceHistory(String clusterId, ReadConsistency consistency, AdmissionControl admission) {
        this.clusterId = clusterId;
        this.reads = new Reads(consistency, admission);
    }

    /**
     * Returns a page of the history of a service. Fails like the methods of {@link Discovery}.
     *
     * @param instanceId empty for all instances
     * @param pageSize 0 for the default
     */
    public CompletableFuture<Page> page(
            Caller caller, ServiceKey service, String instanceId, long pageSize, String pageToken, ReadOptions read) {
        ServiceKey key = InstanceRules.service("", service);
        if (!instanceId.isEmpty()) {
            FieldRules.visible("instance_id", instanceId, InstanceRules.MAX_NAME_BYTES);
        }
        int size = FieldRules.number("page_size", pageSize, 0, MAX_PAGE_SIZE) == 0 ? DEFAULT_PAGE_SIZE : (int) pageSize;
        PageTokens tokens = PageTokens.ofHistory(clusterId, reads.admission().foundingId(), key, instanceId);
        long before = pageToken.isEmpty() ? Long.MAX_VALUE : tokens.number(tokens.read(pageToken));
        return reads.view(caller, Need.of(Verb.OPERATE, key), read).thenApply(from -> {
            StateImage image = from.view().image();
            if (image.featureLevel() < FeatureLevel.RIGHTS) {
                throw new FeatureLevelTooLowException(FeatureLevel.RIGHTS, image.featureLevel());
            }
            List<Deed> found = image.history().headMap(before, false).descendingMap().values().stream()
                    .filter(deed -> deed.key().service().equals(key)
                            && (instanceId.isEmpty() || deed.key().instanceId().equals(instanceId)))
                    .limit(size + 1L)
                    .toList();
            from.requireKnown(() -> !found.isEmpty());
            return found.size() > size
                    ? new Page(
                            from,
                            found.subList(0, size),
                            tokens.after(Long.toString(found.get(size - 1).number())))
                    : new Page(from, found, "");
        });
    }
}
