package io.serviceregistry.node.codec.file;

import java.io.IOException;
import java.io.OutputStream;

/**
 * An output stream for large files that calls fsync after every few megabytes.
 *
 * <p>Otherwise the file system would buffer the whole file until the final fsync. The Raft log is on the same disk, and its fsyncs would
 * have to wait for all that data.
 */
public final class PeriodicFsyncStream extends OutputStream {
    /** Number of bytes written between fsyncs: 20 ms of writing on a disk with 100 MB/s. */
    static final int FSYNC_INTERVAL_BYTES = 2 << 20;

    /** Makes the data written so far durable. */
    public interface Syncable {
        void fsync() throws IOException;
    }

    private final OutputStream out;
    private final Syncable file;
    private int unsyncedBytes;

    /** Creates a stream that writes to {@code out}, which must be unbuffered, and fsyncs the underlying {@code file}. */
    public PeriodicFsyncStream(OutputStream out, Syncable file) {
        this.out = out;
        this.file = file;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
        unsyncedBytes += length;
        if (unsyncedBytes >= FSYNC_INTERVAL_BYTES) {
            file.fsync();
            unsyncedBytes = 0;
        }
    }
}
