package io.serviceregistry.node.identity;

import java.util.Optional;

/** Creates and checks the {@link IdentityHeader} of the messages between nodes. Thread-safe, and never blocks or throws. */
public interface IdentityCheck {
    /** For a caller that is not a member: sends no identity, and accepts every node. */
    IdentityCheck NONE = (nodeId, header) -> Optional.empty();

    /** Returns the header of a message to the given node, or an empty string if this node has no identity. */
    default String headerFor(String nodeId) {
        return "";
    }

    /** Returns why a message from the given node must be rejected, or empty to accept it. */
    Optional<String> findRejection(String nodeId, String header);

    /** Returns why a Raft request must be rejected. Unlike other messages, it is also rejected while either node may have been replaced. */
    default Optional<String> findRaftRejection(String nodeId, String header) {
        return findRejection(nodeId, header);
    }

    /** Returns why this node must not elect or follow a node whose log ends with the given entry, or empty if it may. */
    default Optional<String> findMissingCommit(long lastTerm, long lastIndex) {
        return Optional.empty();
    }

    /** Returns true while a copy of this node's directory may have replaced it. */
    default boolean isSuspended() {
        return false;
    }

    /** Sets the committed entries that this node reports to the others. */
    default void onCommitted(CommittedRange range) {}
}
