package io.serviceregistry.node.codec;

import java.io.IOException;
import java.io.OutputStream;

/**
 * An output stream for large files that calls fsync after every few megabytes.
 *
 * <p>Otherwise the file system would buffer the whole file until the final fsync. The Raft log is on the same disk, and its fsyncs would
 * have to wait for all that data.
 */
public final class ForcedInSteps extends OutputStream {
    /** Number of bytes written between fsyncs: 20 ms of writing on a disk with 100 MB/s. */
    static final int STEP_BYTES = 2 << 20;

    /** Makes the data written so far durable. */
    public interface Forcing {
        void force() throws IOException;
    }

    private final OutputStream out;
    private final Forcing file;
    private int unforced;

    /** Creates a stream that writes to {@code out}, which must be unbuffered, and fsyncs the underlying {@code file}. */
    public ForcedInSteps(OutputStream out, Forcing file) {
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
        unforced += length;
        if (unforced >= STEP_BYTES) {
            file.force();
            unforced = 0;
        }
    }
}
