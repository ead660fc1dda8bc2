package io.serviceregistry.node.codec.file;

import com.google.protobuf.InvalidProtocolBufferException;
import io.serviceregistry.node.codec.CorruptSnapshotException;
import io.serviceregistry.node.codec.StateImageCodec;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.proto.v1.BackupHeader;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * Reads and writes backup files in the format described in backup.proto. Later versions can read a backup, and so can tools that treat the
 * state as opaque. A corrupt backup is always rejected. Thread-safe.
 */
public final class BackupFile {
    private static final long MAGIC = 0x89_52_45_47_42_4B_55_50L;
    private static final int FORMAT = 1;
    private static final int PREFIX_BYTES = Long.BYTES + 2 * Integer.BYTES;
    private static final int DIGEST_BYTES = 32;
    private static final int FOOTER_BYTES = Long.BYTES + DIGEST_BYTES + Long.BYTES;
    private static final int BUFFER_BYTES = 1 << 16;

    private BackupFile() {}

    /** Writes a backup of the view's state. Does not close the stream, and does not retain the written bytes in memory. */
    public static void write(CatalogView view, BackupMetadata origin, OutputStream out) throws IOException {
        byte[] header = header(view.image(), origin).toByteArray();
        MessageDigest digest = sha256();
        DataOutputStream digested = new DataOutputStream(new DigestOutputStream(out, digest));
        digested.writeLong(MAGIC);
        digested.writeInt(FORMAT);
        digested.writeInt(header.length);
        digested.write(header);
        CountingStream records = new CountingStream(digested);
        StateImageCodec.write(view.image(), origin.clusterId(), records);
        digested.writeLong(PREFIX_BYTES + header.length + records.count);
        DataOutputStream end = new DataOutputStream(out);
        end.write(digest.digest());
        end.writeLong(MAGIC);
        end.flush();
    }

    private static BackupHeader header(StateImage image, BackupMetadata origin) {
        StateImage.Scalars scalars = image.scalars();
        return BackupHeader.newBuilder()
                .setClusterId(origin.clusterId())
                .setNodeId(origin.nodeId())
                .setNodeVersion(origin.nodeVersion())
                .setTakenAtUnixMillis(origin.takenAtUnixMillis())
                .setStateFormat(StateImageCodec.FORMAT)
                .setRevision(scalars.revision())
                .setLogIndex(scalars.logIndex())
                .setTerm(scalars.term())
                .setRegistryTimeMillis(scalars.timeMillis())
                .setServices(image.services().size())
                .setInstances(image.instances())
                .setLeases(image.leases().size())
                .setOverrides(image.overrides().size())
                .setFeatureLevel(scalars.featureLevel())
                .setStateDigest("%016x".formatted(image.digest()))
                .addAllPeerAddresses(origin.peerAddresses())
                .build();
    }

    /**
     * Reads a backup, verifying the checksum of the whole file before parsing it.
     *
     * @throws CorruptSnapshotException if the file is corrupt or has an unsupported format
     * @throws IOException if the file is missing or cannot be read
     */
    public static BackupContents read(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            long end = verify(channel);
            channel.position(Long.BYTES);
            InputStream buffered = new BufferedInputStream(Channels.newInputStream(channel), BUFFER_BYTES);
            DataInputStream in = new DataInputStream(new LimitedInputStream(buffered, end - Long.BYTES));
            requireFormat("format of the file", in.readInt(), FORMAT);
            BackupHeader header = header(in, end - PREFIX_BYTES);
            requireFormat("format of the state", header.getStateFormat(), StateImageCodec.FORMAT);
            requireSupportedLevel(header.getFeatureLevel());
            return new BackupContents(header.getClusterId(), header.getPeerAddressesList(), image(in, header));
        } catch (CorruptSnapshotException e) {
            throw e.withContext(file.toString());
        }
    }

    /**
     * Checks a backup's length and checksum. Unlike {@link #read}, it needs no memory for the state.
     *
     * @throws CorruptSnapshotException if the file is corrupt
     */
    public static void verify(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            verify(channel);
        } catch (CorruptSnapshotException e) {
            throw e.withContext(file.toString());
        }
    }

    private static BackupHeader header(DataInputStream in, long atMost) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > atMost) {
            throw new CorruptSnapshotException(
                    "length of the header: " + Integer.toUnsignedString(length) + " (expected: <= " + atMost + ')');
        }
        try {
            return BackupHeader.parseFrom(in.readNBytes(length));
        } catch (InvalidProtocolBufferException e) {
            throw new CorruptSnapshotException("header: " + e.getMessage(), e);
        }
    }

    private static StateImage image(InputStream in, BackupHeader header) throws IOException {
        StateImage image = StateImageCodec.read(in, header.getClusterId());
        String digest = "%016x".formatted(image.digest());
        if (!digest.equals(header.getStateDigest())) {
            throw new CorruptSnapshotException("state_digest: " + header.getStateDigest() + " (expected: " + digest
                    + ", the digest of the records)");
        }
        return image;
    }

    private static void requireSupportedLevel(int level) throws CorruptSnapshotException {
        if (level > FeatureLevel.NEWEST) {
            throw new CorruptSnapshotException("feature level: " + level + " (expected: <= " + FeatureLevel.NEWEST
                    + "; a higher level requires a newer node version)");
        }
    }

    private static void requireFormat(String what, int found, int known) throws CorruptSnapshotException {
        if (found != known) {
            throw new CorruptSnapshotException(what + ": " + Integer.toUnsignedString(found) + " (expected: " + known
                    + "; a newer format requires a newer node version)");
        }
    }

    /** Verifies the file's magic numbers, length and checksum, and returns the number of bytes before the footer. */
    private static long verify(FileChannel channel) throws IOException {
        long size = channel.size();
        if (size < PREFIX_BYTES + FOOTER_BYTES) {
            throw new CorruptSnapshotException("file is too short to be a backup: " + size + " bytes");
        }
        if (read(channel, 0, Long.BYTES).getLong() != MAGIC) {
            throw new CorruptSnapshotException("not a backup file: invalid magic number in the header");
        }
        ByteBuffer footer = read(channel, size - FOOTER_BYTES, FOOTER_BYTES);
        long length = footer.getLong();
        byte[] expected = new byte[DIGEST_BYTES];
        footer.get(expected);
        if (footer.getLong() != MAGIC) {
            throw new CorruptSnapshotException("invalid backup footer: the file is truncated or corrupt");
        }
        if (length != size - FOOTER_BYTES) {
            throw new CorruptSnapshotException("length: " + (size - FOOTER_BYTES) + " (expected: " + length + ')');
        }
        if (!Arrays.equals(expected, digest(channel, length + Long.BYTES))) {
            throw new CorruptSnapshotException("SHA-256 checksum mismatch: the file is corrupt");
        }
        return length;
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

    private static MessageDigest sha256() {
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
