package io.serviceregistry.node.traffic;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The number of healthy instances of a service before and after an override. As in {@link ServiceWeights#wouldEmpty}, instances in
 * self-preservation count only if the service has no live one, so that {@link #empties} predicts the result of a conditional write.
 */
public record HealthyChange(ServiceKey service, int before, int after) {
    /** Compares the current instances with those under other weights and status overrides. */
    static HealthyChange of(
            ServiceKey service, List<InstanceView> current, ServiceWeights weights, List<InstanceView> overridden) {
        Predicate<InstanceView> counted =
                current.stream().anyMatch(weights::justifiesDrain) ? weights::justifiesDrain : InstanceView::isOffered;
        return new HealthyChange(
                service,
                countCalled(current.stream().filter(counted)),
                countCalled(weights.healthy(overridden::stream)
                        .map(InstanceView::ignoringShares)
                        .filter(counted)));
    }

    private static int countCalled(Stream<InstanceView> candidates) {
        return TrafficRule.select(candidates.toList(), InstanceView::preserved).size();
    }

    public boolean empties() {
        return before > 0 && after == 0;
    }

    boolean losesMost() {
        return after * 2 < before;
    }
}
