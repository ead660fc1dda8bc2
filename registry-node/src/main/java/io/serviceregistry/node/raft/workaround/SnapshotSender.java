package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.common.collect.Iterators;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link SnapshotTransfer transfers} to one follower, logs their start, progress and result, and reports them to Ratis. Confined
 * to the thread of the follower's appender.
 */
final class SnapshotSender {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long LOG_EVERY_NANOS = Duration.ofSeconds(10).toNanos();

    private final LogAppender appender;
    private final MemberIdTransport transport;
    private final Clock clock;
    private long retryAtNanos;

    SnapshotSender(LogAppender appender, MemberIdTransport transport, Clock clock) {
        this.appender = appender;
        this.transport = transport;
        this.clock = clock;
        this.retryAtNanos = clock.monotonicNanos();
    }

    /** Blocks during the transfer, and returns whether the follower has the snapshot. Does nothing shortly after a failure. */
    boolean send(SnapshotInfo snapshot) {
        if (clock.monotonicNanos() - retryAtNanos < 0) {
            return false;
        }
        Attempt attempt = new Attempt(snapshot);
        try {
            attempt.run();
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            attempt.logFailure("replication to it has stopped");
        } catch (IOException | RuntimeException e) {
            attempt.logFailure(String.valueOf(e.getMessage()));
        }
        retryAtNanos = clock.monotonicNanos() + RETRY_NANOS;
        return false;
    }

    private final class Attempt {
        private final FollowerInfo follower = appender.getFollower();
        private final SnapshotInfo snapshot;
        private final long startNanos = clock.monotonicNanos();
        private long loggedAtNanos = startNanos;
        private long totalBytes;
        private long sentBytes;

        Attempt(SnapshotInfo snapshot) {
            this.snapshot = snapshot;
        }

        void run() throws IOException, InterruptedException {
            totalBytes = snapshot.getFiles().get(0).getFileSize();
            LOG.info("Sending snapshot {} ({} bytes) to {}", snapshot.getIndex(), totalBytes, follower.getId());
            var chunks = appender.newInstallSnapshotRequests(UUID.randomUUID().toString(), snapshot);
            InstallSnapshotReplyProto reply = new SnapshotTransfer(
                            Iterators.transform(chunks.iterator(), this::identify),
                            () -> transport.connect(follower.getId()),
                            appender::isRunning,
                            this::acknowledged)
                    .run();
            switch (reply.getResult()) {
                case SUCCESS ->
                    LOG.info("Sent snapshot {} to {} in {} ms", snapshot.getIndex(), follower.getId(), elapsedMillis());
                case ALREADY_INSTALLED ->
                    LOG.info("Node {} already has the state of snapshot {}", follower.getId(), snapshot.getIndex());
                case NOT_LEADER -> {
                    appender.onFollowerTerm(reply.getTerm());
                    throw new IOException("the follower is in term " + reply.getTerm());
                }
                default -> throw new IOException("the follower replied " + reply.getResult());
            }
            follower.updateLastRpcResponseTime();
            follower.setSnapshotIndex(snapshot.getIndex());
            follower.setAttemptedToInstallSnapshot();
        }

        private InstallSnapshotRequestProto identify(InstallSnapshotRequestProto chunk) {
            return chunk.toBuilder()
                    .setServerRequest(transport.identify(chunk.getServerRequest()))
                    .build();
        }

        private void acknowledged(InstallSnapshotRequestProto chunk) {
            follower.updateLastRpcResponseTime();
            transport.progress().chunkAcknowledged();
            transport.stalls().onSnapshotChunk(chunk.getLeaderTerm(), follower.getId());
            FileChunkProto part = chunk.getSnapshotChunk().getFileChunks(0);
            sentBytes = part.getOffset() + part.getData().size();
            long nowNanos = clock.monotonicNanos();
            if (nowNanos - loggedAtNanos >= LOG_EVERY_NANOS) {
                loggedAtNanos = nowNanos;
                LOG.info(
                        "Sending snapshot {} to {}: {} of {} bytes after {} ms",
                        snapshot.getIndex(),
                        follower.getId(),
                        sentBytes,
                        totalBytes,
                        elapsedMillis());
            }
        }

        void logFailure(String reason) {
            LOG.warn(
                    "Failed to send snapshot {} to {} after {} of {} bytes and {} ms: {}",
                    snapshot.getIndex(),
                    follower.getId(),
                    sentBytes,
                    totalBytes,
                    elapsedMillis(),
                    reason);
        }

        private long elapsedMillis() {
            return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startNanos);
        }
    }
}
