package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.operation.DiscoveryOperations.HealthFilter;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import java.util.List;
import java.util.Optional;

/**
 * The parameters of a watch, before validation.
 *
 * @param services the services to watch; empty for the whole namespace
 * @param selector in the syntax of {@code SelectorParser}; empty matches all
 * @param read the required consistency of the initial state
 * @param resume the position reached by an earlier watch
 */
public record WatchParameters(
        String namespace,
        List<String> services,
        HealthFilter filter,
        String selector,
        ReadConsistencyParameters read,
        Optional<ResumePoint> resume) {
    /**
     * The cluster and revision that an earlier watch reached, from which a new watch resumes.
     *
     * @param tag the resume tag of a federated watch, or 0 if there is none
     */
    public record ResumePoint(String clusterId, long foundingId, long revision, long tag) {}
}
