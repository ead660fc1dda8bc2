package io.serviceregistry.node.protocol.simple;

import java.util.Map;

/** The order of the instances in a lookup response. It matters because many clients use the first instance. */
enum InstanceOrder {
    /** Sorted by instance id, the same in every response. */
    BY_ID,
    /** Rotated by one instance on each call. */
    ROUND_ROBIN,
    /** Shuffled uniformly. */
    RANDOM,
    /** Shuffled so that each instance is first with a probability proportional to its weight. */
    WEIGHTED;

    /** The orders by their values in the {@code order} query parameter. */
    static final Map<String, InstanceOrder> BY_NAME =
            Map.of("id", BY_ID, "round_robin", ROUND_ROBIN, "random", RANDOM, "weighted", WEIGHTED);
}
