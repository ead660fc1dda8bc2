package io.serviceregistry.client;

/** The Raft role of a registry node. */
public enum NodeRole {
    /** The node is the leader of the current term. */
    LEADER,
    /** The node follows a leader, or is waiting for one to be elected. */
    FOLLOWER,
    /** The node is a candidate in a leader election. */
    CANDIDATE,
    /** The node has not started serving yet, or has stopped. */
    NOT_SERVING,
    /** A node role added in a newer registry version than this client library supports. */
    UNRECOGNIZED
}
