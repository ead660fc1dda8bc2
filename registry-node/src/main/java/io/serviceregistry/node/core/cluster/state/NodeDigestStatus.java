package io.serviceregistry.node.core.cluster.state;

import io.serviceregistry.node.core.common.Fingerprint;
import org.jspecify.annotations.Nullable;

/**
 * The results of the consistency checks for one node.
 *
 * @param digest the state digest that the node reported in the latest check, or null if it reported none
 * @param matchedIndex the last compared log index at which its digest matched the majority's, or 0 if there is none
 * @param divergedIndex the last compared log index at which it had diverged, or 0 if there is none
 */
public record NodeDigestStatus(String nodeId, @Nullable Long digest, long matchedIndex, long divergedIndex)
        implements Fingerprint.Part {
    /** Returns true if the node had diverged in its latest conclusive consistency check. */
    public boolean hasDiverged() {
        return divergedIndex > matchedIndex;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint
                .add(nodeId)
                .add(digest != null)
                .add(digest == null ? 0 : digest)
                .add(matchedIndex)
                .add(divergedIndex);
    }
}
