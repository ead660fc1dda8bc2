package io.serviceregistry.node.checks;

import java.util.Set;

/**
 * What a node says of itself as a checker.
 *
 * @param addresses the IP addresses of its machine
 */
public record Pulse(boolean serving, String zone, Set<String> addresses) {
    public Pulse {
        addresses = Set.copyOf(addresses);
    }
}
