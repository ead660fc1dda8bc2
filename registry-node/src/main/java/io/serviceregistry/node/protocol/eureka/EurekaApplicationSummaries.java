package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.node.api.view.BoundedCache;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.protocol.eureka.EurekaApplication.ServiceVersion;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Caches a summary of each Eureka application for lists and deltas, so that a change rereads only that application. Thread-safe. */
final class EurekaApplicationSummaries {
    private static final int SUMMARY_BYTES = 320;
    private static final int MODIFIED_BYTES = 32;

    /** An instance id and the registry time of the instance's last change. */
    record ModifiedInstance(String id, long atMillis) {}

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
            List<ModifiedInstance> recent) {}

    private record Key(String region, String app) {}

    private final BoundedCache<Key, Summary> cache;

    EurekaApplicationSummaries(long maxBytes) {
        this.cache = new BoundedCache<>(
                maxBytes,
                (app, summary) ->
                        SUMMARY_BYTES + (long) MODIFIED_BYTES * summary.recent().size());
    }

    /** Returns a summary that includes at least the instances changed since the given registry time. */
    Summary of(EurekaApplication app, long sinceMillis) {
        Predicate<Summary> isCurrent = cached ->
                cached.sinceMillis() <= sinceMillis && cached.versions().equals(app.versions());
        Supplier<Summary> summarize = () -> summarize(app, sinceMillis);
        return app.isCacheable()
                ? cache.get(new Key(app.region().name(), app.name()), isCurrent, summarize)
                : summarize.get();
    }

    private static Summary summarize(EurekaApplication app, long sinceMillis) {
        List<EurekaListEntry> instances = app.instances();
        int weightUnit = instances.isEmpty()
                ? InstanceSpec.DEFAULT_WEIGHT
                : instances.get(0).weightUnit();
        List<ModifiedInstance> recent = instances.stream()
                .filter(each -> each.instance().modifiedAtMillis() >= sinceMillis)
                .map(each ->
                        new ModifiedInstance(each.name().id(), each.instance().modifiedAtMillis()))
                .toList();
        EurekaStatusCounts counts = EurekaStatusCounts.of(instances);
        return new Summary(app.versions(), instances.size(), counts, weightUnit, sinceMillis, recent);
    }
}
