package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.engine.AppliedState;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.read.CoalescedReadBarrier;
import java.util.List;
import java.util.function.LongSupplier;

/** The hooks through which a bug can be injected into a simulated cluster. The default methods behave correctly. */
interface SimBugHooks {
    /** Returns the grace period for leases after a leader change. */
    default long graceMillis(long standard) {
        return standard;
    }

    /** Returns the state with which a node starts, given its snapshot. */
    default StateImage alterSnapshot(StateImage snapshot) {
        return snapshot;
    }

    /** Called when a starting node has created its engine. */
    default void onEngineCreated(AppliedState state) {}

    /** Returns the replicator to which a node proposes entries. */
    default Replicator replicator(SimNode node) {
        return node.raft();
    }

    /** Returns the transport through which a node calls other nodes. */
    default SimPeers peers(SimNetwork network, SimNode node) {
        return new SimPeers(network, node);
    }

    /** Returns the component with which a node serves reads. */
    default SimReadBarrier reads(CoalescedReadBarrier barrier, SimNode node) {
        return new SimReadBarrier(barrier);
    }

    /** Returns true if the node silently drops a renewal that it has received. */
    default boolean dropsRenewal(SimNode node) {
        return false;
    }

    /** Returns true if the leader ignores that a member, which may be the leader itself, is overloaded. */
    default boolean ignoresOverload(SimNode leader, SimNode member) {
        return false;
    }

    /** Returns true if the leader ignores that too few read replicas are ready. */
    default boolean ignoresMissingReplicas() {
        return false;
    }

    /** Returns the entry header that is passed to the state machine. */
    default LogEntryHeader header(LogEntryHeader header) {
        return header;
    }

    /** Returns the index of the command to apply at the given position within an entry. */
    default int commandAt(SimNode node, int position, int commands) {
        return position;
    }

    /** Returns the commands to apply in place of a logged command. The first one provides the result. */
    default List<LoggedCommand> commands(SimNode node, RegistryState state, LoggedCommand logged) {
        return List.of(logged);
    }

    /** Returns the result that is reported for a command. */
    default CommandResult result(Command command, CommandResult result) {
        return result;
    }

    /** Returns the state to continue with after an entry, which is the same image unless a bug alters it. */
    default StateImage alterImage(StateImage image) {
        return image;
    }

    /** Returns true if a leader considers an entry committed when {@code acks} voters have stored it. */
    default boolean isCommitted(int acks, int voters) {
        return acks > voters / 2;
    }

    /** Returns the index up to which a follower applies, given the leader's commit index and the follower's last matching index. */
    default long followerCommitIndex(long committed, long matched) {
        return Math.min(committed, matched);
    }

    /** Called after a node has crashed. */
    default void onCrash(SimNode node) {}

    /** Returns the request id with which a client retries a request. */
    default RequestId retryId(RequestId request, LongSupplier nextSequence) {
        return request;
    }
}
