package io.serviceregistry.node.raft.storage;

import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.node.raft.storage.DurableLogIndexFile.Mark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the last log entry that this node has acknowledged to a leader or a client. Detects the loss of entries that are newer than the
 * {@link DurableLogIndexFile}.
 *
 * <p>The mark is raised after the entry's fsync and before the acknowledgement, in a memory-mapped file that is never fsynced, so it costs
 * no system call. The mark is exact after any kind of process exit. After a power loss it may be older, but never newer. The file has the
 * format of the low-water mark. Thread-safe.
 */
public final class AcknowledgedIndexFile implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(AcknowledgedIndexFile.class);

    /** Stores a record at a position of the file. */
    private final ObjIntConsumer<ByteBuffer> store;

    private Mark mark;
    private int nextCopy;

    private AcknowledgedIndexFile(ObjIntConsumer<ByteBuffer> store, Mark mark) {
        this.store = store;
        this.mark = mark;
    }

    public static Path file(Path storageDir) {
        return StorageRecovery.siblingFile(storageDir, "acknowledged");
    }

    /** Returns the stored mark, or empty if the file is missing or damaged. */
    static Optional<Mark> read(Path file) throws IOException {
        return DurableLogIndexFile.copies(file).max(AcknowledgedIndexFile::compare);
    }

    /** Opens the mark file, and recreates it if it is missing or damaged. */
    static AcknowledgedIndexFile open(Path file) throws IOException {
        Mark mark = read(file).orElse(Mark.NONE);
        // Allocates the file's blocks: on a full disk, the first store to a hole would kill the process with SIGBUS.
        DurableLogIndexFile.create(file, mark);
        if (DurableFiles.isWindows()) {
            // Java cannot unmap a file, so an embedded registry could neither restart nor delete its directory.
            return new AcknowledgedIndexFile((record, position) -> write(file, record, position), mark);
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer mapped = channel.map(FileChannel.MapMode.READ_WRITE, 0, channel.size());
            return new AcknowledgedIndexFile(
                    (record, position) -> mapped.put(position, record, 0, record.remaining()), mark);
        }
    }

    private static void write(Path file, ByteBuffer record, int position) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(record, position);
        } catch (IOException e) {
            // The older mark remains valid, as after a power loss.
            LOG.warn("Failed to update {}: {}", file, e.toString());
        }
    }

    /**
     * Records that the log is durable up to {@code index}, and matches that of the leader of {@code term}. Ignores a negative index:
     * {@code UnsyncedAckGuard} has withheld the acknowledgement, so the mark of an earlier term still applies.
     */
    public synchronized void raise(long term, long index) {
        Mark next = new Mark(term, index);
        if (index >= 0 && compare(next, mark) > 0) {
            store.accept(DurableLogIndexFile.record(next), nextCopy * DurableLogIndexFile.COPY_BYTES);
            mark = next;
            nextCopy = 1 - nextCopy;
        }
    }

    /** Orders marks by term first, because a later leader may have a shorter log. */
    private static int compare(Mark one, Mark other) {
        return one.term() != other.term()
                ? Long.compare(one.term(), other.term())
                : Long.compare(one.index(), other.index());
    }

    /** Raises the mark for each successful append reply. Must see the replies after {@code UnsyncedAckGuard} has corrected them. */
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendMessage(A message) {
                        if (message instanceof AppendEntriesReplyProto reply
                                && reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS
                                && !reply.getIsHearbeat()) {
                            raise(reply.getTerm(), reply.getMatchIndex());
                        }
                        super.sendMessage(message);
                    }
                },
                headers);
    }
}
