package io.serviceregistry.node.api.cluster;

import java.util.List;
import java.util.Optional;

/**
 * The result of comparing a node's state digest with those of the other nodes.
 *
 * @param comparedIndex the log index of the last comparison known to the node; 0 before the first
 * @param agreedIndex the last compared index at which the node matched the majority; 0 if it never did
 * @param notCompared the ids of the nodes whose digest was missing from the last comparison, sorted
 * @param divergence present while the node rejects requests because its state has diverged
 */
public record ConsistencyCheckStatus(
        long comparedIndex, long agreedIndex, List<String> notCompared, Optional<Divergence> divergence) {
    /** The status before the first consistency check. */
    public static final ConsistencyCheckStatus NONE = new ConsistencyCheckStatus(0, 0, List.of(), Optional.empty());

    /**
     * A mismatch between a node's state digest and that of the majority.
     *
     * @param logIndex the log index at which the mismatch was detected
     * @param digest the node's digest as 16 hexadecimal digits; empty if no longer known
     * @param majorityDigest the majority's digest; empty if there is no majority or it is no longer known
     */
    public record Divergence(long logIndex, String digest, String majorityDigest) {
        public static Divergence of(io.serviceregistry.node.consistency.DigestMismatch found) {
            return new Divergence(found.logIndex(), found.digestText(), found.majorityDigestText());
        }

        @Override
        public String toString() {
            return "the node's state differs from that of the "
                    + (majorityDigest.isEmpty() ? "other nodes" : "majority")
                    + " at log index " + logIndex + ": digest " + digest
                    + (majorityDigest.isEmpty() ? "" : ", not " + majorityDigest);
        }
    }

    public ConsistencyCheckStatus {
        notCompared = List.copyOf(notCompared);
    }
}
