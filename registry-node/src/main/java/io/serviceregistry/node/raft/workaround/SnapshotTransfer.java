package io.serviceregistry.node.raft.workaround;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/**
 * Sends the chunks of one snapshot to a follower, on a connection of its own. The transfer has no deadline: it continues as long as the
 * follower acknowledges chunks, and resumes on a new connection if one fails after making progress.
 *
 * <p>It replaces the transfer of Ratis 3.3.1, which gives each chunk a fixed time from when it is queued, keeps the chunk in the heap for
 * all of that time, and starts from the beginning after any failure. Used once, by one thread, which it blocks.
 */
public final class SnapshotTransfer {
    /** Size of a snapshot chunk. Chunks also serve as heartbeats: at 256 kbit/s, one takes the default minimum election timeout. */
    public static final int CHUNK_BYTES = 16 << 10;

    /** Maximum number of chunks in flight: 1 MiB, which allows 10 MB/s at a round-trip time of 100 ms. */
    private static final int MAX_UNACKNOWLEDGED = 64;

    /** Maximum time to wait for a reply. If the follower needs longer to verify the whole file, the next transfer finds it installed. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);

    private final Iterator<InstallSnapshotRequestProto> chunks;
    private final Supplier<ManagedChannel> connect;
    private final BooleanSupplier isLeader;
    private final Consumer<InstallSnapshotRequestProto> onAcknowledged;
    private final Deque<InstallSnapshotRequestProto> unacknowledged = new ArrayDeque<>();
    private int acknowledged;

    /** @param isLeader whether this node still leads the term in which the transfer started */
    SnapshotTransfer(
            Iterator<InstallSnapshotRequestProto> chunks,
            Supplier<ManagedChannel> connect,
            BooleanSupplier isLeader,
            Consumer<InstallSnapshotRequestProto> onAcknowledged) {
        this.chunks = chunks;
        this.connect = connect;
        this.isLeader = isLeader;
        this.onAcknowledged = onAcknowledged;
    }

    /**
     * Runs the transfer, and returns the final reply: success for the last chunk, or any other result for any chunk.
     *
     * @throws IOException if a connection fails or stalls without progress, or this node is no longer the leader
     */
    InstallSnapshotReplyProto run() throws IOException, InterruptedException {
        while (true) {
            int before = acknowledged;
            ManagedChannel channel = connect.get();
            try {
                return sendOn(channel);
            } catch (IOException e) {
                if (acknowledged == before) {
                    throw e;
                }
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private InstallSnapshotReplyProto sendOn(ManagedChannel channel) throws IOException, InterruptedException {
        Replies replies = new Replies();
        StreamObserver<InstallSnapshotRequestProto> requests =
                RaftServerProtocolServiceGrpc.newStub(channel).installSnapshot(replies);
        unacknowledged.forEach(requests::onNext);
        while (true) {
            // The first reply shows whether the follower needs the snapshot at all.
            int window = acknowledged == 0 ? 1 : MAX_UNACKNOWLEDGED;
            while (unacknowledged.size() < window && chunks.hasNext()) {
                unacknowledged.add(nextChunk());
                requests.onNext(unacknowledged.getLast());
            }
            InstallSnapshotReplyProto reply = awaitReply(replies);
            if (reply.getResult() != InstallSnapshotResult.SUCCESS) {
                return reply;
            }
            if (acknowledge().getSnapshotChunk().getDone()) {
                return reply;
            }
        }
    }

    private InstallSnapshotRequestProto nextChunk() throws IOException {
        InstallSnapshotRequestProto chunk = chunks.next();
        // Checked afterwards: Ratis puts the node's current term into the chunk, which may be that of another leader.
        if (!isLeader.getAsBoolean()) {
            throw new IOException("this node is no longer the leader");
        }
        // A follower of an older version writes the configuration to disk for every chunk that has one.
        return chunk.getSnapshotChunk().getRequestIndex() == 0
                        || chunk.getSnapshotChunk().getDone()
                ? chunk
                : chunk.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
    }

    private InstallSnapshotReplyProto awaitReply(Replies replies) throws IOException, InterruptedException {
        Event event = replies.events.poll(STALL_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        if (event == null) {
            throw new IOException("no progress for " + STALL_TIMEOUT.toSeconds() + " s");
        }
        if (event instanceof Reply reply) {
            return reply.message();
        }
        Throwable failure = ((Failure) event).cause();
        // Skips the chunks whose replies were lost. Only a reply can confirm the last chunk.
        int expected = SnapshotChunkOrderGuard.expectedChunk(Status.trailersFromThrowable(failure));
        while (acknowledged < expected && unacknowledged.size() > 1) {
            acknowledge();
        }
        throw new IOException(failure.getMessage(), failure);
    }

    private InstallSnapshotRequestProto acknowledge() {
        InstallSnapshotRequestProto chunk = unacknowledged.remove();
        acknowledged++;
        onAcknowledged.accept(chunk);
        return chunk;
    }

    private sealed interface Event {}

    private record Reply(InstallSnapshotReplyProto message) implements Event {}

    private record Failure(Throwable cause) implements Event {}

    /** Queues at most one reply per unacknowledged chunk, and the end of the call. */
    private static final class Replies implements StreamObserver<InstallSnapshotReplyProto> {
        private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();

        @Override
        public void onNext(InstallSnapshotReplyProto reply) {
            events.add(new Reply(reply));
        }

        @Override
        public void onError(Throwable failure) {
            events.add(new Failure(failure));
        }

        @Override
        public void onCompleted() {
            onError(new IOException("the follower closed the stream"));
        }
    }
}
