package io.serviceregistry.node.raft;

/** Implemented by the Ratis state machine, to be notified when a log appender cannot read the leader's log. */
interface LogReadFailureListener {
    void logUnreadable(Throwable cause);
}
