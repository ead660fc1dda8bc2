package io.serviceregistry.node.raft;

/**
 * Detects, from one check per second, whether this node's Raft member is stuck in a way that only a restart fixes.
 *
 * <p>Counts checks instead of elapsed time, so that a long process pause alone never causes a fatal error. The failure of other nodes never
 * causes one either: without a majority, a node waits indefinitely as a follower, a candidate or a joining member.
 *
 * <ul>
 *   <li><b>Closed</b>: Ratis closes a member after an error in its own threads, and leaves the process running.
 *   <li><b>Leader not ready</b>: Ratis can move a follower's position back and forth for minutes, so that the leader's first entry never
 *       commits. Ratis deposes a leader that loses its majority, so this is not a network problem. The leader steps down once, and the node
 *       exits if that does not help. A leader that makes any progress, such as applying a long log after a restart or sending a snapshot to
 *       a follower, is not stuck.
 *   <li><b>Left out</b>: the member is waiting to be added, or has never seen an election, although a majority is reachable.
 * </ul>
 *
 * <p>Has no side effects beyond its counters. Confined to one thread.
 */
public final class Watchdog {
    /**
     * Consecutive checks before a closed member is reported. The first leaves time for the component that failed to report a more specific
     * error.
     */
    static final int CLOSED_LOOKS = 2;

    static final int STEP_DOWN_AFTER_LOOKS = 5;
    static final int NOT_READY_LOOKS = 10;
    /** Consecutive checks before a member counts as left out. A first election takes seconds, even if machines start one after another. */
    static final int LEFT_OUT_LOOKS = 30;

    private long progress = -1;
    private long term = -1;
    private int closedLooks;
    private int notReadyLooks;
    private int leftOutLooks;
    private boolean steppedDown;

    /** The action to take after a watchdog check. */
    public enum Verdict {
        /** No action is needed. */
        FINE,
        /** Step down, so that another node can become the leader. Returned only once until there is progress. */
        STEP_DOWN,
        /** Stop the node, because Ratis has closed the member. */
        CLOSED,
        /** Stop the node, because it is the leader but does not become ready. */
        NOT_READY,
        /** Stop the node, because it has not joined the Raft group although a majority is reachable. */
        LEFT_OUT
    }

    /** Returns whether the verdict depends on the reachability of the other nodes, which should not be queried otherwise. */
    public static boolean asksForOthers(MemberCondition member) {
        return member.phase() != MemberCondition.Phase.CLOSED
                && !member.knowsLeader()
                && (member.phase() == MemberCondition.Phase.WAITING || member.term() == 0);
    }

    /**
     * Performs one check, and returns the action to take.
     *
     * @param electable whether this node and the reachable nodes form a majority
     */
    public Verdict look(MemberCondition member, boolean electable) {
        closedLooks = member.phase() == MemberCondition.Phase.CLOSED ? closedLooks + 1 : 0;
        leftOutLooks = asksForOthers(member) && electable ? leftOutLooks + 1 : 0;
        countNotReady(member);
        if (closedLooks >= CLOSED_LOOKS) {
            return Verdict.CLOSED;
        }
        if (leftOutLooks >= LEFT_OUT_LOOKS) {
            return Verdict.LEFT_OUT;
        }
        if (notReadyLooks >= NOT_READY_LOOKS) {
            return Verdict.NOT_READY;
        }
        if (notReadyLooks >= STEP_DOWN_AFTER_LOOKS && !steppedDown) {
            steppedDown = true;
            return Verdict.STEP_DOWN;
        }
        return Verdict.FINE;
    }

    /**
     * Counts the checks in which the leader was not ready. Before the step-down they must fall in one term, which gives Ratis time to
     * depose a leader without a majority. After it, the count continues if the node is re-elected and is still stuck.
     */
    private void countNotReady(MemberCondition member) {
        boolean stuck = member.leads() && !member.ready();
        if (member.ready() || member.progress() != progress) {
            notReadyLooks = 0;
            steppedDown = false;
        } else if (!steppedDown && (!stuck || member.term() != term)) {
            notReadyLooks = 0;
        }
        if (stuck) {
            notReadyLooks++;
        }
        progress = member.progress();
        term = member.term();
    }
}
