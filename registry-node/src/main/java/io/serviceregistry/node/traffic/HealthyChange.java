package io.serviceregistry.node.traffic;

import io.serviceregistry.node.core.common.ServiceKey;

/** The number of healthy instances of a service before and after an override. */
public record HealthyChange(ServiceKey service, int before, int after) {
    public boolean empties() {
        return before > 0 && after == 0;
    }

    boolean losesMost() {
        return after * 2 < before;
    }
}
