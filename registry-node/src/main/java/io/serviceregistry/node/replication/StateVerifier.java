package io.serviceregistry.node.replication;

import io.serviceregistry.node.core.state.StateImage;

/**
 * Tracks whether this node's state matches the majority's, and so may be served, acted on and saved in snapshots. Updated by the apply
 * thread and read by any thread; does not block.
 */
public interface StateVerifier {
    /** Called after the state was restored from a snapshot. */
    void onRestore(StateImage image);

    /** Called with the state after every log index, including internal Raft entries, before the view or any result becomes visible. */
    void onApply(StateImage image);

    /** Returns false while this node's state has diverged. Nothing derived from a diverged state may leave the node. */
    boolean isTrusted();

    /** Returns the last log index at which this node's state matched the majority's, or 0 if there is none. */
    long verifiedIndex();
}
