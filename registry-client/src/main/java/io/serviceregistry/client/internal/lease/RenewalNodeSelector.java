package io.serviceregistry.client.internal.lease;

import java.util.List;
import java.util.function.Supplier;

/** Selects the node that receives renewals, and keeps it until it fails or leaves the cluster. Confined to the scheduler's thread. */
final class RenewalNodeSelector {
    private final Supplier<List<String>> nodes;
    private String current;

    RenewalNodeSelector(Supplier<List<String>> nodes) {
        this.nodes = nodes;
        this.current = nodes.get().get(0);
    }

    List<String> all() {
        return nodes.get();
    }

    /** Moves on to the next node if the failed node is the current one. */
    void onFailure(String node) {
        if (current.equals(node)) {
            current = after(node);
        }
    }

    void select(String node) {
        current = node;
    }

    String current() {
        List<String> all = nodes.get();
        if (!all.contains(current)) {
            current = all.get(0);
        }
        return current;
    }

    /** Returns the node after the given one in the ring, or the first node if the given one is no longer in the ring. */
    String after(String node) {
        List<String> all = nodes.get();
        return all.get((all.indexOf(node) + 1) % all.size());
    }
}
