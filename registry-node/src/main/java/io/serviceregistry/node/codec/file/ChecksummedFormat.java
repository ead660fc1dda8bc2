package io.serviceregistry.node.codec.file;

import io.serviceregistry.node.codec.CorruptSnapshotException;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * The framing that snapshot and backup files share. Numbers are big-endian.
 *
 * <pre>
 * header   magic (8 bytes), file format version (4)
 * content
 * footer   number of bytes before the footer (8), SHA-256 of everything before it (32), magic (8)
 * </pre>
 *
 * @param name the kind of file, for error messages
 */
record ChecksummedFormat(String name, long magic, int version) {
    static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final int DIGEST_BYTES = 32;
    static final int FOOTER_BYTES = Long.BYTES + DIGEST_BYTES + Long.BYTES;
    static final int BUFFER_BYTES = 1 << 16;

    /** Writes the bytes between the header and the footer of a file. */
    interface Content {
        void writeTo(DataOutputStream out) throws IOException;
    }

    /** Writes a whole file to a stream, and flushes it. */
    void write(OutputStream out, Content content) throws IOException {
        MessageDigest digest = sha256();
        CountingStream counted = new CountingStream(new DigestOutputStream(out, digest));
        DataOutputStream data = new DataOutputStream(counted);
        data.writeLong(magic);
        data.writeInt(version);
        content.writeTo(data);
        data.writeLong(counted.count);
        out.write(ByteBuffer.allocate(DIGEST_BYTES + Long.BYTES)
                .put(digest.digest())
                .putLong(magic)
                .array());
        out.flush();
    }

    /** Verifies the magic number in a file's header, and returns the format version that follows it. */
    int readVersion(FileChannel channel) throws IOException {
        ByteBuffer header = read(channel, 0, HEADER_BYTES);
        if (header.getLong() != magic) {
            throw new CorruptSnapshotException("not a " + name + " file: invalid magic number in the header");
        }
        return header.getInt();
    }

    /** Verifies the footer, length and checksum of a file, which must be long enough to have a footer. */
    void verifyFooter(FileChannel channel) throws IOException {
        long size = channel.size();
        ByteBuffer footer = read(channel, size - FOOTER_BYTES, FOOTER_BYTES);
        long length = footer.getLong();
        byte[] expected = new byte[DIGEST_BYTES];
        footer.get(expected);
        if (footer.getLong() != magic) {
            throw new CorruptSnapshotException("invalid " + name + " footer: the file is truncated or corrupt");
        }
        if (length != size - FOOTER_BYTES) {
            throw new CorruptSnapshotException("length: " + (size - FOOTER_BYTES) + " (expected: " + length + ')');
        }
        if (!Arrays.equals(expected, digest(channel, length + Long.BYTES))) {
            throw new CorruptSnapshotException("SHA-256 checksum mismatch: the file is corrupt");
        }
    }

    private static byte[] digest(FileChannel channel, long length) throws IOException {
        MessageDigest digest = sha256();
        for (long position = 0; position < length; position += BUFFER_BYTES) {
            digest.update(read(channel, position, (int) Math.min(BUFFER_BYTES, length - position)));
        }
        return digest.digest();
    }

    private static ByteBuffer read(FileChannel channel, long position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, position + bytes.position()) < 0) {
                throw new CorruptSnapshotException("unexpected end of file at offset " + (position + bytes.position()));
            }
        }
        return bytes.flip();
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JVM", e);
        }
    }

    /** An output stream that counts the bytes written. */
    private static final class CountingStream extends OutputStream {
        private final OutputStream out;
        private long count;

        CountingStream(OutputStream out) {
            this.out = out;
        }

        @Override
        public void write(int one) throws IOException {
            out.write(one);
            count++;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
            count += length;
        }
    }
}
