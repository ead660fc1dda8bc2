package io.serviceregistry.node.service;

import io.serviceregistry.node.service.Discovery.Filter;
import java.util.List;
import java.util.Optional;

/**
 * The parameters of a watch, before validation.
 *
 * @param services the services to watch; empty for the whole namespace
 * @param selector in the syntax of {@code SelectorText}; empty matches all
 * @param read the required consistency of the initial state
 * @param resume the position reached by an earlier watch
 */
public record WatchQuery(
        String namespace,
        List<String> services,
        Filter filter,
        String selector,
        ReadOptions read,
        Optional<ResumePoint> resume) {
    /** The cluster and revision that an earlier watch reached, from which a new watch resumes. */
    public record ResumePoint(String clusterId, long foundingId, long revision) {}
}
