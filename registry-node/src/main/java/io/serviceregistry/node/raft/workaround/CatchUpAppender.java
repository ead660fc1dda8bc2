package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Ratis log appender that lets a follower catch up over a slow link, by snapshot or by log.
 *
 * <p>Snapshots go through a {@link SnapshotSender}. For the log, Ratis 3.3.1 sends batches of 4 MB and blocks while the stream is
 * congested. It sends no heartbeats meanwhile, so the follower appears unresponsive and loses its connection. After the request timeout
 * Ratis also assumes that a batch has arrived, learns from a heartbeat that it has not, and sends it again. This appender sends small
 * batches, sends only heartbeats while the stream is congested, and treats a batch as pending while {@link AppendStreamTracker} does.
 *
 * <p>Confined to the appender's thread, except that any thread may call {@link #getWaitTimeMs}.
 */
class CatchUpAppender extends GrpcLogAppender {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUpAppender.class);

    /** Maximum size of a batch of entries, which takes less than a second at 1.5 Mbit/s. A larger entry is sent alone. */
    private static final int MAX_BATCH_BYTES = 128 << 10;

    /** The interval at which Ratis itself polls a congested stream. */
    private static final long CONGESTED_POLL_MILLIS = 1;

    private final SnapshotSender snapshots;
    private final AppendStreamTracker stream;
    private final MemberJoinTimeout joinTimeout;
    private volatile boolean needsSnapshot;

    CatchUpAppender(RaftServer.Division server, LeaderState leaderState, FollowerInfo follower, Clock clock) {
        super(server, leaderState, follower);
        this.snapshots = new SnapshotSender(this, transport(), clock);
        this.stream = new AppendStreamTracker(this, clock);
        this.joinTimeout = new MemberJoinTimeout(this, clock);
        AppenderRestartFix.keepVoter(server, leaderState, follower);
    }

    @Override
    public void run() throws IOException {
        for (boolean first = true; ; first = false) {
            try {
                super.run();
                return;
            } catch (IOException | RuntimeException e) {
                if (!AppenderRestartFix.awaitRetry(this, joinTimeout)) {
                    throw e;
                }
                if (first) {
                    LOG.warn("Failed to replicate to the joining node {}; retrying", getFollowerId(), e);
                }
            }
        }
    }

    @Override
    public GrpcServicesImpl getServerRpc() {
        return transport().ratis();
    }

    /** Sends the snapshot if one is needed, and returns null so that Ratis does not. */
    @Override
    public @Nullable SnapshotInfo shouldInstallSnapshot() {
        joinTimeout.check(); // Ratis calls this method before every request, and holds no lock here.
        SnapshotInfo snapshot = super.shouldInstallSnapshot();
        needsSnapshot = snapshot != null && !(isResponsive() && snapshots.send(snapshot));
        return null;
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        // Checked again: the log may have been purged beyond a snapshot that has just been sent.
        if (needsSnapshot || super.shouldInstallSnapshot() != null || stream.isCongested()) {
            return getHeartbeatWaitTimeMs() > 0 ? null : super.newAppendEntriesRequest(callId, true);
        }
        AppendEntriesRequestProto request = readEntries(callId, heartbeat);
        if (request == null || request.getEntriesCount() == 0) {
            return request;
        }
        AppendEntriesRequestProto batch = firstBatch(request);
        long first = batch.getEntries(0).getIndex();
        long last = first + batch.getEntriesCount() - 1;
        stream.onSend(last, batch.getSerializedSize());
        transport().stalls().onSend(batch.getLeaderTerm(), getFollowerId(), first, last, batch.getSerializedSize());
        return batch;
    }

    /**
     * Builds the next append request, and reports a damaged log segment as a fatal error, because Ratis would retry forever. Reads that
     * fail because of a purge, a truncation or an interrupt are harmless and not reported.
     */
    private @Nullable AppendEntriesRequestProto readEntries(long callId, boolean heartbeat) throws RaftLogIOException {
        long first = getFollower().getNextIndex();
        try {
            return super.newAppendEntriesRequest(callId, heartbeat);
        } catch (RaftLogIOException e) {
            boolean isStored = first >= getRaftLog().getStartIndex()
                    && getServer().getInfo().isLeader();
            if (isStored
                    && isRunning()
                    && !Thread.currentThread().isInterrupted()
                    && getServer().getStateMachine() instanceof LogReadFailureListener listener) {
                listener.onLogReadFailure(e);
            }
            throw e;
        }
    }

    @Override
    public boolean hasPendingDataRequests() {
        return super.hasPendingDataRequests() || stream.hasEntriesInFlight();
    }

    @Override
    public long getWaitTimeMs() {
        if (needsSnapshot) {
            return Math.max(CONGESTED_POLL_MILLIS, getHeartbeatWaitTimeMs());
        }
        long wait = super.getWaitTimeMs();
        return hasAppendEntries() && stream.isCongested() ? CONGESTED_POLL_MILLIS : wait;
    }

    /** Returns whether the follower has replied within the minimum election timeout. */
    final boolean isResponsive() {
        return getFollower().getLastRpcResponseTime().elapsedTimeMs()
                < getServer().properties().minRpcTimeoutMs();
    }

    final MemberIdTransport transport() {
        return (MemberIdTransport) getServer().getRaftServer().getServerRpc();
    }

    private static AppendEntriesRequestProto firstBatch(AppendEntriesRequestProto request) {
        long bytes = 0;
        for (int count = 0; count < request.getEntriesCount(); count++) {
            bytes += request.getEntries(count).getSerializedSize();
            if (bytes > MAX_BATCH_BYTES && count > 0) {
                return request.toBuilder()
                        .clearEntries()
                        .addAllEntries(request.getEntriesList().subList(0, count))
                        .build();
            }
        }
        return request;
    }
}
