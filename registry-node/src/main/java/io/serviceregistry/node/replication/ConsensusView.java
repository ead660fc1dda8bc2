package io.serviceregistry.node.replication;

import java.util.Optional;
import java.util.SortedSet;

/** A view of this node's Raft state. All methods are thread-safe, do not block, and return the current value. */
public interface ConsensusView {
    /** The Raft role of a node. */
    enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        NOT_SERVING
    }

    /** Returns the id of this node. */
    String nodeId();

    /** Returns the current Raft term, which never decreases and is persisted before this node responds to a vote request. */
    long term();

    /** Returns the term with which this node confirms reads. It is 0 while a copy of its directory may have reached a later one. */
    default long confirmedTerm() {
        return term();
    }

    /** Returns how much longer than a follower this node waits before it does background work that any node can do. */
    default long standbyNanos() {
        return 0;
    }

    /** Returns the current Raft role of this node. */
    Role role();

    /** Returns the id of the leader as known to this node, or empty if no leader is known. */
    Optional<String> leaderId();

    /** Returns true if this node is the leader and an entry of its own term is committed and applied. */
    boolean isLeaderReady();

    /** Returns the last term in which this node became a ready leader, or 0 if it never did. */
    long readyTerm();

    /** Returns false while this node's state has diverged. Such a node serves no reads and accepts no writes, even as the leader. */
    boolean isTrusted();

    /** Returns the highest log index known to be committed, or 0 if the Raft server is not running. */
    long commitIndex();

    /** Hints that a call on another node waits for a commit index, which a busy leader would otherwise send with its next entries. */
    default void announceCommit(long index) {}

    /** Returns the highest log index applied on this node, including internal Raft entries, or 0 if the Raft server is not running. */
    long appliedIndex();

    /** Returns the voters of the committed configuration, or empty during a membership change, when no single majority is a quorum. */
    Optional<SortedSet<String>> committedVoters();
}
