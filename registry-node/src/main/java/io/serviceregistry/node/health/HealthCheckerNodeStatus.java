package io.serviceregistry.node.health;

import java.util.Set;

/** A node's report of whether it can run health checks, and of its location: its zone and the IP addresses of its host. */
public record HealthCheckerNodeStatus(boolean serving, String zone, Set<String> addresses) {
    public HealthCheckerNodeStatus {
        addresses = Set.copyOf(addresses);
    }
}
