package io.serviceregistry.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's result in the consistency check, in which the leader compares the state digests of all nodes every few log entries. A node that
 * lags far behind is not compared, so its state is not confirmed.
 *
 * @param comparedIndex the log index of the last comparison known to the node, or 0 before the first
 * @param agreedIndex the last compared index at which the node matched the majority, or 0 if it never did
 * @param notCompared the sorted ids of the nodes whose digest was missing in the last comparison
 * @param divergence the details if the node has diverged and therefore stopped serving, or null otherwise
 */
public record StateAgreement(
        long comparedIndex,
        long agreedIndex,
        List<String> notCompared,
        @Nullable Divergence divergence) {
    /** The result before the first consistency check. */
    public static final StateAgreement NONE = new StateAgreement(0, 0, List.of(), null);

    /**
     * The details of a node state that has diverged from the majority.
     *
     * @param logIndex the log index at which the divergence was detected
     * @param digest the node's state digest at that index, or empty if it is no longer known
     * @param majorityDigest the majority's digest at that index, or empty if there was no majority or it is no longer known
     */
    public record Divergence(long logIndex, String digest, String majorityDigest) {}

    public StateAgreement {
        notCompared = List.copyOf(notCompared);
    }
}
