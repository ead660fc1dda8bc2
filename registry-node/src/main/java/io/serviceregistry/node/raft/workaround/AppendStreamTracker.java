package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.raft.reflect.RatisInternals;
import io.serviceregistry.node.raft.transport.StalledFollowerMonitor;
import io.serviceregistry.node.time.Clock;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.thirdparty.io.grpc.stub.CallStreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the stream on which Ratis sends entries to a follower is still transmitting them. Ratis keeps the stream in a private
 * field, and replaces it after every failure. Entries that take longer than they would on the slowest supported link count as lost, and are
 * left to Ratis' own recovery. Thread-safe.
 */
final class AppendStreamTracker {
    private final GrpcLogAppender appender;
    private final Clock clock;
    private long lastIndex = -1;
    private long deadlineNanos;

    /** The stream that carries the last batch of entries; null until Ratis has opened it. */
    private @Nullable CallStreamObserver<?> batchStream;

    AppendStreamTracker(GrpcLogAppender appender, Clock clock) {
        this.appender = appender;
        this.clock = clock;
        this.deadlineNanos = clock.monotonicNanos();
    }

    /** Records a batch of entries that Ratis is about to send. */
    synchronized void onSend(long lastIndexOfBatch, long bytes) {
        long due =
                clock.monotonicNanos() + TimeUnit.SECONDS.toNanos(bytes) / StalledFollowerMonitor.MIN_BYTES_PER_SECOND;
        deadlineNanos = hasEntriesInFlight() && deadlineNanos - due > 0 ? deadlineNanos : due;
        lastIndex = lastIndexOfBatch;
        batchStream = current();
    }

    /** Returns whether the follower has yet to receive the last batch. */
    synchronized boolean hasEntriesInFlight() {
        FollowerInfo follower = appender.getFollower();
        return follower.getMatchIndex() < lastIndex && follower.getNextIndex() > lastIndex && activeStream() != null;
    }

    /** Returns whether sending another batch would block. */
    synchronized boolean isCongested() {
        CallStreamObserver<?> stream = activeStream();
        return stream != null && !stream.isReady();
    }

    private @Nullable CallStreamObserver<?> activeStream() {
        CallStreamObserver<?> current = current();
        if (batchStream == null) {
            batchStream = current;
        }
        return batchStream == current && clock.monotonicNanos() - deadlineNanos < 0 ? current : null;
    }

    private @Nullable CallStreamObserver<?> current() {
        return RatisInternals.resolve().entryStream(appender);
    }
}
