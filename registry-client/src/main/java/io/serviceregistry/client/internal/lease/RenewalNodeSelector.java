package io.serviceregistry.client.internal.lease;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Selects the node that receives renewals, and keeps it until it fails or leaves the cluster. Confined to the scheduler's thread. */
final class RenewalNodeSelector {
    /** As many attempts as fit into a TTL, with time left for the last one. */
    private static final int STREAMS_TO_ONE_ADDRESS = 5;

    private final Supplier<List<String>> nodes;
    private @Nullable String current;

    RenewalNodeSelector(Supplier<List<String>> nodes) {
        this.nodes = nodes;
    }

    List<String> all() {
        return nodes.get();
    }

    /** Returns the alternatives to an unavailable node. A single address may be a proxy, behind which another stream reaches another node. */
    List<String> streams() {
        List<String> all = nodes.get();
        return all.size() > 1
                ? all
                : IntStream.range(0, STREAMS_TO_ONE_ADDRESS)
                        .mapToObj(i -> i == 0 ? all.get(0) : all.get(0) + RenewalStreams.STREAM_SEPARATOR + i)
                        .toList();
    }

    /** Moves on to the next node if the failed node is the current one. */
    void onFailure(String node) {
        if (node.equals(current)) {
            current = after(node);
        }
    }

    void select(String node) {
        current = node;
    }

    /** Makes the next renewal go to the node that is then first in the list. */
    void clear() {
        current = null;
    }

    String current() {
        List<String> all = streams();
        if (current == null || !all.contains(current)) {
            current = all.get(0);
        }
        return current;
    }

    /** Returns the node after the given one in the ring, or the first node if the given one is no longer in the ring. */
    String after(String node) {
        List<String> all = streams();
        return all.get((all.indexOf(node) + 1) % all.size());
    }
}
