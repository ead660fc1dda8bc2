package io.serviceregistry.node.raft.workaround;

/** Implemented by the Ratis state machine, to be notified when a log appender cannot read the leader's log. */
public interface LogReadFailureListener {
    void onLogReadFailure(Throwable cause);
}
