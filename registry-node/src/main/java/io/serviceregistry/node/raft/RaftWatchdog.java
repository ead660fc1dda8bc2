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
 *       commits. Ratis deposes a leader that loses its majority, so this is not a network problem. The leader steps down, and waits
 *       twice as long in its next term, because slow disks or a lack of CPU look the same. The node exits if three terms make no
 *       progress. A leader that makes any progress, such as applying a long log after a restart or sending a snapshot to
 *       a follower, is not stuck.
 *   <li><b>Left out</b>: the member is waiting to be added, or has never seen an election, although a majority is reachable.
 * </ul>
 *
 * <p>Has no side effects beyond its counters. Confined to one thread.
 */
public final class RaftWatchdog {
    /** Consecutive checks before a closed member is reported. The delay lets the failed component report a more specific error. */
    static final int CLOSED_CHECKS = 2;

    static final int STEP_DOWN_CHECKS = 10;

    /** The last wait is then 40 checks, which is longer than a working disk may take for a write by default. */
    private static final int MAX_STEP_DOWNS = 2;
    /** Consecutive checks before a member counts as left out. A first election takes seconds, even if machines start one after another. */
    static final int LEFT_OUT_CHECKS = 30;

    private long progress = -1;
    private long term = -1;
    private int closedChecks;
    private int notReadyChecks;
    private int leftOutChecks;
    private int stepDownsWithoutProgress;
    private int allowedChecks = STEP_DOWN_CHECKS;

    /** The action to take after a watchdog check. */
    public enum Verdict {
        FINE,
        /** Step down, so that another node can become the leader. */
        STEP_DOWN,
        /** Stop the node, because Ratis has closed the member. */
        CLOSED,
        /** Stop the node, because it is the leader but does not become ready. */
        NOT_READY,
        /** Stop the node, because it has not joined the Raft group although a majority is reachable. */
        LEFT_OUT
    }

    /** Returns whether the verdict depends on the reachability of the other nodes, which should not be queried otherwise. */
    public static boolean needsPeerCheck(RaftMemberStatus member) {
        return member.phase() != RaftMemberStatus.Phase.CLOSED
                && !member.hasLeader()
                && (member.phase() == RaftMemberStatus.Phase.WAITING || member.term() == 0);
    }

    /** Performs one check, and returns the action to take. {@code quorumReachable} counts this node towards the majority. */
    public Verdict check(RaftMemberStatus member, boolean quorumReachable) {
        closedChecks = member.phase() == RaftMemberStatus.Phase.CLOSED ? closedChecks + 1 : 0;
        leftOutChecks = needsPeerCheck(member) && quorumReachable ? leftOutChecks + 1 : 0;
        countNotReady(member);
        if (closedChecks >= CLOSED_CHECKS) {
            return Verdict.CLOSED;
        }
        if (leftOutChecks >= LEFT_OUT_CHECKS) {
            return Verdict.LEFT_OUT;
        }
        if (notReadyChecks < allowedChecks) {
            return Verdict.FINE;
        }
        if (stepDownsWithoutProgress == MAX_STEP_DOWNS) {
            return Verdict.NOT_READY;
        }
        stepDownsWithoutProgress++;
        notReadyChecks = 0;
        allowedChecks = Math.min(2 * allowedChecks, STEP_DOWN_CHECKS << MAX_STEP_DOWNS);
        return Verdict.STEP_DOWN;
    }

    /** Counts the consecutive checks of one term in which the leader was not ready, and made no progress. */
    private void countNotReady(RaftMemberStatus member) {
        boolean stuck = member.isLeader() && !member.ready();
        if (member.ready()) {
            allowedChecks = STEP_DOWN_CHECKS;
        }
        if (member.ready() || member.progress() != progress) {
            notReadyChecks = 0;
            stepDownsWithoutProgress = 0;
        } else if (!stuck || member.term() != term) {
            notReadyChecks = 0;
        }
        if (stuck) {
            notReadyChecks++;
        }
        progress = member.progress();
        term = member.term();
    }
}
