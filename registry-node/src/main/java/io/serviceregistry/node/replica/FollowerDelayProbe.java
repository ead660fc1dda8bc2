package io.serviceregistry.node.replica;

import io.serviceregistry.node.peer.PeerGrpcClient;
import io.serviceregistry.proto.peer.v1.ReplicaReportRequest;
import io.serviceregistry.proto.peer.v1.ReplicaServiceGrpc;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Measures whether each follower applies an entry within {@link #MAX_DELAY} after the leader. A linearizable read on a replica waits for
 * that delay of its source. Thread-safe and non-blocking.
 *
 * <p>It measures all followers, and not only the source, so that a replica does not try a slow one again to find out whether it has
 * recovered. A starved replica only sends its requests later, which makes no follower look slow.
 */
public final class FollowerDelayProbe {
    /** Several times the delay of a healthy follower. */
    private static final Duration MAX_DELAY = Duration.ofMillis(100);

    private final PeerGrpcClient peers;
    private final VoterTracker voters;
    private final ScheduledExecutorService timer;
    private long measuredIndex; // guarded by this

    public FollowerDelayProbe(PeerGrpcClient peers, VoterTracker voters, ScheduledExecutorService timer) {
        this.peers = peers;
        this.voters = voters;
        this.timer = timer;
    }

    /** Starts a measurement if the leader has reported a new entry. Must be called after each response to a report. */
    public synchronized void onReport() {
        long index = voters.leaderIndex();
        if (index > measuredIndex) {
            measuredIndex = index;
            var unused = timer.schedule(() -> measure(index), MAX_DELAY.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void measure(long index) {
        voters.followerIndexes().forEach((id, reportedIndex) -> {
            if (reportedIndex >= index) {
                voters.onDelayMeasured(id, false);
                return;
            }
            var request = ReplicaReportRequest.newBuilder()
                    .setOrigin(peers.origin(id))
                    .build();
            var unused = peers.call(id, ReplicaServiceGrpc.getReportMethod(), request, ReplicaReporter.INTERVAL)
                    .thenAccept(response -> voters.onDelayMeasured(id, response.getLogIndex() < index));
        });
    }
}
