package io.serviceregistry.bench.robustness.history;

import io.serviceregistry.bench.history.proto.HistoryHeader;
import io.serviceregistry.bench.history.proto.HistoryRecord;
import io.serviceregistry.bench.history.proto.Operation;
import io.serviceregistry.bench.history.proto.TokenUse;
import io.serviceregistry.bench.history.proto.WatchPiece;
import io.serviceregistry.testkit.Unchecked;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Streams a history to a file while it is recorded, buffering 64 KiB in memory. Thread-safe. Records added after {@link #close} are
 * dropped, so closing need not wait for the clients.
 */
public final class HistoryWriter implements Closeable {
    public static final int FORMAT = 1;

    /** The client id of reads that belong to no sequential client, and may therefore overlap each other. */
    public static final int NO_CLIENT = 0;

    private static final int BUFFER_BYTES = 1 << 16;

    private final OutputStream out;
    private final long startNanos = System.nanoTime();
    private boolean closed;

    /** Creates or overwrites a history file and writes its header. */
    public HistoryWriter(Path file, String title) throws IOException {
        out = new BufferedOutputStream(Files.newOutputStream(file), BUFFER_BYTES);
        write(HistoryRecord.newBuilder()
                .setHeader(HistoryHeader.newBuilder()
                        .setFormat(FORMAT)
                        .setTitle(title)
                        .setBeganUnixMillis(System.currentTimeMillis())));
    }

    /** Returns the nanoseconds since the recording started. */
    public long nanos() {
        return System.nanoTime() - startNanos;
    }

    /** Records an operation that has completed or was abandoned. */
    public void add(Operation.Builder operation) {
        write(HistoryRecord.newBuilder().setOperation(operation));
    }

    /** Records the opening, a response or the closing of a watch stream. */
    public void add(WatchPiece.Builder piece) {
        write(HistoryRecord.newBuilder().setWatch(piece));
    }

    /** Records a call made with a token, or an attempt to revoke it. */
    public void add(TokenUse.Builder use) {
        write(HistoryRecord.newBuilder().setTokenUse(use));
    }

    private void write(HistoryRecord.Builder record) {
        HistoryRecord built = record.build();
        synchronized (this) {
            if (!closed) {
                Unchecked.run(() -> built.writeDelimitedTo(out));
            }
        }
    }

    public synchronized void flush() throws IOException {
        if (!closed) {
            out.flush();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        if (!closed) {
            closed = true;
            out.close();
        }
    }
}
