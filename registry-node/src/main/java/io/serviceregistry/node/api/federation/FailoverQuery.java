package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.ConsistentViewProvider;
import io.serviceregistry.node.api.operation.InstanceSelectionCriteria;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.FailoverCandidates;
import io.serviceregistry.node.api.view.FailoverCandidates.HealthyCount;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.InstanceSelector;
import java.util.List;

/**
 * The validated criteria by which a lookup or a watch with failover chooses a cluster.
 *
 * @param maxAgeMillis clusters whose view may be older are skipped; 0 for no limit
 */
record FailoverQuery(
        ServiceKey service, InstanceSelector selector, int minHealthy, long maxAgeMillis, HealthyCountCache counts) {

    /** Returns the criteria of a request, or throws {@link FieldValidationException} if they are invalid. */
    static FailoverQuery of(
            ServiceKey service,
            InstanceSelector selector,
            long minHealthy,
            ReadConsistencyParameters read,
            HealthyCountCache counts) {
        read.check("read");
        if (read.level() != ReadConsistencyParameters.Level.LOCAL) {
            throw new FieldValidationException(
                    "read.consistency", read.level().name(), "LOCAL, because the response may come from any cluster");
        }
        long min = FieldValidator.number("min_healthy", minHealthy, 0, InstanceSelectionCriteria.MAX_INSTANCES);
        return new FailoverQuery(service, selector, (int) Math.max(1, min), read.maxAgeMillis(), counts);
    }

    /**
     * Returns the view of one of the candidates.
     *
     * @throws NotFreshEnoughException if all are too old
     */
    AuthorizedReadView choose(FailoverCandidates candidates) {
        List<AuthorizedReadView> views = candidates.views();
        List<AuthorizedReadView> recent = maxAgeMillis == 0
                ? views
                : views.stream()
                        .filter(from -> ConsistentViewProvider.findTooOld(from, maxAgeMillis)
                                .isEmpty())
                        .toList();
        if (recent.isEmpty()) {
            throw ConsistentViewProvider.findTooOld(views.get(0), maxAgeMillis).orElseThrow();
        }
        return new FailoverCandidates(recent, candidates.maxLocalAgeMillis())
                .chooseByCount(from -> count(from.origin().remoteName(), from.view()), minHealthy);
    }

    HealthyCount count(String remoteName, CatalogView view) {
        return counts.of(remoteName, view, service, selector);
    }
}
