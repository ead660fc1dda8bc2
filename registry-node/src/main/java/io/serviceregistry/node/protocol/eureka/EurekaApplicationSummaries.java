package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.node.api.view.BoundedCache;
import io.serviceregistry.node.api.view.PatchedViewCache;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.protocol.eureka.EurekaApplication.ServiceVersion;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import java.util.List;
import java.util.function.Predicate;

/**
 * Caches a summary of each Eureka application for lists and deltas. After a change, the summary comes from a patched {@link
 * EurekaApplicationIndex}. The indexes are far larger, so only those of recently used applications may fit in their cache. Thread-safe.
 */
final class EurekaApplicationSummaries {
    private static final int SUMMARY_BYTES = 320;
    private static final int MODIFIED_BYTES = 32;

    /**
     * Aggregate data about the instances of an application.
     *
     * @param size the number of listed instances
     * @param weightUnit the registry weight that is listed as 1; see {@link EurekaListEntry}
     * @param recent the instances that were changed at or after {@code sinceMillis}
     */
    record Summary(
            List<ServiceVersion> versions,
            int size,
            EurekaStatusCounts counts,
            int weightUnit,
            long sinceMillis,
            List<EurekaApplicationIndex.ModifiedInstance> recent,
            List<EurekaApplicationIndex.ModifiedInstance> preserved,
            boolean excludesPreserved) {}

    private record Key(String region, String name) {}

    private final BoundedCache<Key, Summary> cache;
    private final PatchedViewCache<Key, EurekaApplicationIndex> indexes;

    /** {@code maxBytes} applies to the summaries and to the indexes separately. */
    EurekaApplicationSummaries(long maxBytes) {
        this.indexes = new PatchedViewCache<>(
                maxBytes,
                (service, index) -> PatchedViewCache.ENTRY_BYTES + index.rows().bytes());
        this.cache = BoundedCache.expiring(
                maxBytes,
                (app, summary) -> SUMMARY_BYTES
                        + MODIFIED_BYTES
                                * (summary.recent().size()
                                        + 2L * summary.preserved().size()));
    }

    /** Returns a summary that includes at least the instances changed since the given registry time. */
    Summary of(EurekaApplication app, long sinceMillis) {
        Predicate<Summary> isCurrent = cached ->
                cached.sinceMillis() <= sinceMillis && cached.versions().equals(app.versions());
        return cache.get(new Key(app.region().name(), app.name()), isCurrent, () -> {
            EurekaApplicationIndex index = index(app);
            EurekaStatusCounts counts = index.counts(app.region());
            return new Summary(
                    app.versions(),
                    counts.total(),
                    counts,
                    index.weightUnit(),
                    sinceMillis,
                    index.modifiedSince(sinceMillis),
                    index.preserved(),
                    index.excludesPreserved());
        });
    }

    /** Returns the index of an application. If it has several services, all but the first are read in full. */
    EurekaApplicationIndex index(EurekaApplication app) {
        ServiceKey first = app.versions().get(0).service();
        EurekaApplicationIndex index = indexes.get(
                new Key(app.region().name(), first.service()),
                app.view().service(first).orElseThrow(),
                () -> EurekaApplicationIndex.EMPTY,
                (cached, changes) -> cached.patch(changes, app.region()));
        for (ServiceVersion other : app.versions().subList(1, app.versions().size())) {
            index = index.plus(app.view().service(other.service()).orElseThrow(), app.region());
        }
        return index;
    }
}
