package io.serviceregistry.node.eureka;

import io.serviceregistry.node.core.model.InstanceSpec;
import java.util.List;

/** Caches what full lists and deltas need to know about each application, so that a change reads only one of them again. Thread-safe. */
final class Summaries {
    private static final int SUMMARY_BYTES = 320;
    private static final int MODIFIED_BYTES = 32;

    /** When an instance was last changed, in registry time. */
    record Modified(String id, long atMillis) {}

    /**
     * An application without its instances.
     *
     * @param size how many instances it shows
     * @param weightUnit as in {@link Listed}
     * @param recent the instances that were changed at or after {@code sinceMillis}
     */
    record Summary(
            List<Application.Version> versions,
            int size,
            StatusCounts counts,
            int weightUnit,
            long sinceMillis,
            List<Modified> recent) {}

    private final Kept<String, Summary> cache;

    Summaries(long maxBytes) {
        this.cache = new Kept<>(maxBytes);
    }

    /** Returns a summary whose recent instances go back at least to this registry time. */
    Summary of(Application app, long sinceMillis) {
        List<Application.Version> versions = app.versions();
        if (!app.isCacheable()) {
            return summarize(app, versions, sinceMillis);
        }
        Summary summary = cache.find(app.name()).orElse(null);
        if (summary == null
                || summary.sinceMillis() > sinceMillis
                || !summary.versions().equals(versions)) {
            summary = summarize(app, versions, sinceMillis);
            cache.put(
                    app.name(),
                    summary,
                    SUMMARY_BYTES + (long) MODIFIED_BYTES * summary.recent().size());
        }
        return summary;
    }

    private static Summary summarize(Application app, List<Application.Version> versions, long sinceMillis) {
        List<Listed> instances = app.instances();
        return new Summary(
                versions,
                instances.size(),
                StatusCounts.of(instances),
                instances.isEmpty()
                        ? InstanceSpec.DEFAULT_WEIGHT
                        : instances.get(0).weightUnit(),
                sinceMillis,
                instances.stream()
                        .filter(listed -> listed.instance().modifiedAtMillis() >= sinceMillis)
                        .map(listed -> new Modified(
                                listed.name().id(), listed.instance().modifiedAtMillis()))
                        .toList());
    }
}
