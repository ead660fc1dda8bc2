package io.serviceregistry.node.raft;

/**
 * The status of this node's Raft member at one point in time.
 *
 * @param phase the lifecycle phase
 * @param isLeader whether the member is the leader of its term
 * @param ready whether it is the leader, and has committed and applied an entry of its own term
 * @param hasLeader whether the leader of its term is known, which may be the member itself
 * @param term the current term; 0 until the member has seen an election
 * @param progress a counter that grows whenever this node commits or applies an entry, or one of its followers advances
 */
public record RaftMemberStatus(
        Phase phase, boolean isLeader, boolean ready, boolean hasLeader, long term, long progress) {
    public enum Phase {
        /** The member is waiting for a leader to add it. It neither votes nor starts elections. */
        WAITING,
        /** The member takes part in the Raft group, or is installing a snapshot. */
        MEMBER,
        /** The member has shut down or failed. */
        CLOSED
    }
}
