package io.serviceregistry.node.traffic;

import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.List;

/** The number of healthy instances of a service before and after an override. */
public record HealthyChange(ServiceKey service, int before, int after) {
    /** Compares the current instances with those under other weights and status overrides. */
    static HealthyChange of(
            ServiceKey service, List<InstanceView> current, ServiceWeights weights, List<InstanceView> overridden) {
        return new HealthyChange(
                service, (int) current.stream().filter(InstanceView::isOffered).count(), (int)
                        weights.healthy(overridden::stream).count());
    }

    public boolean empties() {
        return before > 0 && after == 0;
    }

    boolean losesMost() {
        return after * 2 < before;
    }
}
