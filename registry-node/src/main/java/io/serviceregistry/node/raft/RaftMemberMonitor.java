package io.serviceregistry.node.raft;

import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.replication.PeerTransport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Acts on the verdicts of the {@link RaftWatchdog} and the {@link ThreadWatchdog}. Must run once a second, on one dedicated thread. */
public final class RaftMemberMonitor implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftMemberMonitor.class);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(500);
    private static final Duration STEP_DOWN_TIMEOUT = Duration.ofSeconds(3);

    private final RatisNode raft;
    private final ThreadWatchdog threads;
    private final PeerTransport peers;
    private final Supplier<List<String>> others;
    private final BooleanSupplier removed;
    private final FaultHandler faults;
    private final BooleanSupplier stopping;
    private final RaftWatchdog watchdog = new RaftWatchdog();
    private volatile int reachablePeers;

    /** Whether this node has ever appeared in the membership. A node that is still joining cannot have been removed. */
    private boolean wasMember;

    /**
     * @param others the ids of the other members
     * @param removed queries whether this node was removed; may block for a second
     * @param stopping whether the node is shutting down, in which case a closed member is not an error
     */
    public RaftMemberMonitor(
            RatisNode raft,
            ThreadWatchdog threads,
            PeerTransport peers,
            Supplier<List<String>> others,
            BooleanSupplier removed,
            FaultHandler faults,
            BooleanSupplier stopping) {
        this.raft = raft;
        this.threads = threads;
        this.peers = peers;
        this.others = others;
        this.removed = removed;
        this.faults = faults;
        this.stopping = stopping;
    }

    @Override
    public void run() {
        RaftMemberStatus member = raft.memberStatus();
        wasMember |= raft.isInConfiguration();
        boolean quorumReachable = 2 * (reachablePeers + 1) > others.get().size() + 1;
        RaftWatchdog.Verdict verdict = watchdog.check(member, quorumReachable);
        if (RaftWatchdog.needsPeerCheck(member)) {
            countReachablePeers();
        } else {
            reachablePeers = 0;
        }
        if (!stopping.getAsBoolean()) {
            act(verdict, member);
            checkThreads(member);
        }
    }

    /** Steps down instead of transferring leadership, which Ratis rejects if the leader has not applied an entry of its term. */
    private void checkThreads(RaftMemberStatus member) {
        boolean stalled = threads.check();
        raft.setStalled(stalled);
        if (stalled && member.isLeader() && raft.voters().size() > 1) {
            stepDown(member, "has a stalled thread");
        }
    }

    private void act(RaftWatchdog.Verdict verdict, RaftMemberStatus member) {
        if (verdict == RaftWatchdog.Verdict.LEFT_OUT && !wasMember) {
            return; // invited but not yet added: the operator has to request or retry the addition
        }
        boolean out = verdict == RaftWatchdog.Verdict.CLOSED || verdict == RaftWatchdog.Verdict.LEFT_OUT;
        if (out && wasMember && removed.getAsBoolean()) {
            faults.onFault(FaultKind.REMOVED, "this node was removed from the cluster", null);
            return;
        }
        switch (verdict) {
            case FINE -> {}
            case STEP_DOWN -> stepDown(member, "does not become ready");
            case CLOSED ->
                faults.onFault(
                        FaultKind.RAFT_CLOSED,
                        "Ratis has closed this node's Raft member by itself (see earlier errors in the log; on"
                                + " a first start, check that cluster.members is the same on all nodes)",
                        null);
            case NOT_READY ->
                faults.onFault(
                        FaultKind.NOT_LEADING,
                        "this node leads term " + member.term() + ", does not become ready, and stepping down did not"
                                + " help (a restart lets another node become the leader)",
                        null);
            case LEFT_OUT ->
                faults.onFault(
                        FaultKind.NOT_LEADING,
                        "this node has not joined the Raft group, although a majority is reachable (check that"
                                + " cluster.members is the same on all nodes, and that their raft addresses can be"
                                + " reached from each other)",
                        null);
        }
    }

    private void stepDown(RaftMemberStatus member, String reason) {
        LOG.warn("Stepping down: this node is the leader of term {} but {}", member.term(), reason);
        var unused = raft.stepDown(STEP_DOWN_TIMEOUT).whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.warn("Failed to step down: {}", failure.toString());
            }
        });
    }

    /** Counts the reachable peers asynchronously for the next check. A peer that has not responded by then counts as unreachable. */
    private void countReachablePeers() {
        List<CompletableFuture<Boolean>> calls = others.get().stream()
                .map(other -> peers.currentTerm(other, RESPONSE_TIMEOUT).handle((term, failure) -> failure == null))
                .toList();
        var unused = CompletableFuture.allOf(calls.toArray(new CompletableFuture<?>[0]))
                .thenRun(() -> reachablePeers =
                        (int) calls.stream().filter(CompletableFuture::join).count());
    }
}
