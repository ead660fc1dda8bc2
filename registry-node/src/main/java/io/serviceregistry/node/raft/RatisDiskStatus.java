package io.serviceregistry.node.raft;

import io.serviceregistry.node.raft.storage.TermAndVoteFile;
import io.serviceregistry.node.raft.transport.FollowerPosition;
import io.serviceregistry.node.storage.disk.DiskProgress;
import io.serviceregistry.node.storage.disk.MonitoredDisk;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** Reports the progress of this node's disk writes, based on the Raft log and the file of term and vote. */
record RatisDiskStatus(RatisNode node, RaftServer.Division division, RatisStateMachine stateMachine)
        implements MonitoredDisk {
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

    @Override
    public DiskProgress progress() {
        RaftLog log = division.getRaftLog();
        // Read before the flush index, so that an entry appended in between does not appear to be stalled.
        TermIndex last = log.getLastEntryTermIndex();
        long flushed = log.getFlushIndex();
        TermAndVoteFile votes = stateMachine.votes();
        long appended = last == null ? flushed : last.getIndex();
        return votes == null
                ? new DiskProgress(appended, flushed, 0, 0)
                : new DiskProgress(appended, flushed, votes.writesStarted(), votes.writesCompleted());
    }

    @Override
    public Map<String, Long> followerIndexes() {
        return followerIndexes(division);
    }

    /** Returns the match index of each follower by its node id; see {@link FollowerPosition#listOf}. */
    static Map<String, Long> followerIndexes(RaftServer.Division division) {
        Map<String, Long> acknowledged = new HashMap<>();
        FollowerPosition.listOf(division)
                .forEach(follower -> acknowledged.put(RaftPeerMapper.nodeId(follower.id()), follower.matchIndex()));
        return acknowledged;
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String follower) {
        return node.transferLeadership(Optional.of(follower), TRANSFER_TIMEOUT);
    }
}
