package io.serviceregistry.node.replica.source;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.ServerCallStreamObserver;
import io.serviceregistry.node.codec.StateImageCodec;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.membership.address.AddressBookEntry;
import io.serviceregistry.node.net.listener.BlockingResponseStream;
import io.serviceregistry.node.peer.AddressEntryMapper;
import io.serviceregistry.node.replication.CommittedLog;
import io.serviceregistry.proto.peer.v1.CommittedEntry;
import io.serviceregistry.proto.peer.v1.FollowRequest;
import io.serviceregistry.proto.peer.v1.FollowResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the committed log to one replica, on a thread of its own. It reads from the voter's log only what the replica can receive, so a slow
 * replica takes no memory and delays no other thread.
 *
 * <p>A feed starts with a read barrier. The voter then has every entry that any node of this cluster had applied, so it never takes a replica
 * back, and a replica that is still ahead comes from another history.
 */
public final class LogFeed implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(LogFeed.class);
    private static final int CHUNK_BYTES = 128 << 10;

    /** A quarter of a log segment, because Ratis may parse a whole one for each read of old entries. */
    private static final int MESSAGE_BYTES = 1 << 20;

    /** How long a replica may read nothing. During an image, it keeps another replica waiting, and an old state in memory. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

    /** The longest wait for the barrier or for an entry. A leader writes at least one per second. */
    private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(3);

    private final FeedSource source;
    private final Semaphore images;
    private final FollowRequest request;
    private final ServerCallStreamObserver<FollowResponse> call;
    private final BlockingResponseStream<FollowResponse> responses;
    private List<ClusterMember> sentVoters = List.of();

    /** Must be called from the gRPC service method. */
    LogFeed(FeedSource source, Semaphore images, FollowRequest request, ServerCallStreamObserver<FollowResponse> call) {
        this.source = source;
        this.images = images;
        this.request = request;
        this.call = call;
        this.responses = new BlockingResponseStream<>(call, READ_TIMEOUT);
    }

    /** Returns the checksum by which a replica identifies its last entry. A term can recur if all disks return to an earlier state. */
    public static int checksum(ByteBuffer data) {
        CRC32C checksum = new CRC32C();
        checksum.update(data.duplicate());
        return (int) checksum.getValue();
    }

    @Override
    public void run() {
        try {
            long sentIndex = start();
            responses.send(newMessage().build());
            while (!call.isCancelled()) {
                sentIndex = sendEntriesAfter(sentIndex);
            }
        } catch (StatusException e) {
            call.onError(e);
        } catch (ExecutionException | TimeoutException e) {
            fail("it has no quorum");
        } catch (InterruptedException | InterruptedIOException e) {
            fail("it is stopping");
        } catch (BlockingResponseStream.CancelledException | BlockingResponseStream.NotReadingException e) {
            fail("the replica stopped reading");
        } catch (IOException | RuntimeException e) { // Ratis may purge or close the log during a read.
            LOG.warn("Failed to read the log for {}: {}", request.getOrigin().getNodeId(), e.toString());
            fail("it cannot read its log");
        }
    }

    /** Returns the index after which entries follow. A method of its own, so that the feed does not retain the state. */
    private long start() throws IOException, StatusException, InterruptedException, ExecutionException {
        StateImage current = source.barrier().await(QUORUM_TIMEOUT).get().image();
        return canResume(current) ? request.getLogIndex() : sendImage(current);
    }

    private boolean canResume(StateImage current) throws IOException, StatusException {
        if (request.getLogIndex() > current.logIndex()
                || request.getTerm() > current.scalars().term()) {
            throw otherHistory();
        }
        if (request.getNeedsImage()) {
            return false;
        }
        List<CommittedLog.Entry> found = source.log().read(request.getLogIndex(), current, 1);
        for (CommittedLog.Entry entry : found) {
            if (entry.term() != request.getTerm()
                    || (request.hasChecksum() && request.getChecksum() != checksum(entry.data()))) {
                throw otherHistory();
            }
        }
        return !found.isEmpty();
    }

    private long sendImage(StateImage image) throws IOException, StatusException {
        if (!source.consensus().isTrusted()) {
            throw Status.UNAVAILABLE
                    .withDescription("its state differs from that of the majority")
                    .asException();
        }
        if (!images.tryAcquire()) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription("it is busy sending its state to other replicas")
                    .asException();
        }
        try {
            OutputStream chunks = responses.chunks(
                    CHUNK_BYTES,
                    chunk -> newMessage()
                            .setFeatureLevel(image.featureLevel())
                            .setImageChunk(chunk)
                            .build());
            StateImageCodec.write(image, source.cluster().id(), chunks);
            chunks.flush();
            return image.logIndex();
        } finally {
            images.release();
        }
    }

    /** Waits for an entry, sends one message, and returns the last index in it. */
    private long sendEntriesAfter(long index)
            throws IOException, StatusException, InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<CatalogView> applied = source.views().awaitIndex(index + 1);
        try {
            applied.get(QUORUM_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } finally {
            applied.cancel(false);
        }
        List<CommittedLog.Entry> entries =
                source.log().read(index + 1, source.views().current().image(), MESSAGE_BYTES);
        if (entries.isEmpty()) {
            throw Status.OUT_OF_RANGE
                    .withDescription("its log no longer has entry " + (index + 1))
                    .asException();
        }
        FollowResponse.Builder message = newMessage();
        for (CommittedLog.Entry entry : entries) {
            message.addEntries(CommittedEntry.newBuilder()
                    .setTerm(entry.term())
                    .setLogIndex(entry.index())
                    .setData(ByteString.copyFrom(entry.data())));
        }
        responses.send(message.build());
        return index + entries.size();
    }

    private FollowResponse.Builder newMessage() {
        FollowResponse.Builder message = FollowResponse.newBuilder()
                .setTerm(source.consensus().term())
                .setLeaderId(source.consensus().leaderId().orElse(""))
                .setLogIndex(source.views().current().image().logIndex());
        List<ClusterMember> voters = source.cluster().members();
        if (!voters.equals(sentVoters)) {
            sentVoters = voters;
            message.addAllVoters(AddressEntryMapper.toSchema(voters.stream()
                    .map(voter -> new AddressBookEntry(voter.id(), 1, voter.addresses()))
                    .toList()));
        }
        return message;
    }

    private StatusException otherHistory() {
        return Status.DATA_LOSS
                .withDescription("its log lacks entry " + request.getTerm() + ':' + request.getLogIndex()
                        + ", which this replica has applied")
                .asException();
    }

    private void fail(String reason) {
        call.onError(Status.UNAVAILABLE.withDescription(reason).asException());
    }
}
