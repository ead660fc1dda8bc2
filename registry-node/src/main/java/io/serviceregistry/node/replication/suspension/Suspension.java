package io.serviceregistry.node.replication.suspension;

import java.util.List;

/**
 * A decision to suspend lease expiry, as the status of the leader reports it.
 *
 * @param overloadedNodes the voters and replicas that are behind with their clients, sorted; empty unless the cause is an overload
 * @param reason the cause in words, for display only
 */
public record Suspension(SuspensionCause cause, List<String> overloadedNodes, String reason) {
    /** The status of a node that does not suspend expiry. */
    public static final Suspension NONE = new Suspension(SuspensionCause.UNSPECIFIED, List.of(), "");

    public Suspension {
        overloadedNodes = List.copyOf(overloadedNodes);
    }

    public boolean isActive() {
        return !reason.isEmpty();
    }
}
