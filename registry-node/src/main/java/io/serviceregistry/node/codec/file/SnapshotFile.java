package io.serviceregistry.node.codec.file;

import io.serviceregistry.node.codec.CorruptSnapshotException;
import io.serviceregistry.node.codec.StateImageCodec;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * Reads and writes snapshot files. Writes are atomic, and a corrupt file is always rejected.
 *
 * <pre>
 * header   magic (8 bytes), file format version (4)
 * records  the state image, see {@link StateImageCodec}
 * footer   number of bytes before the footer (8), SHA-256 of everything before it (32), magic (8)
 * </pre>
 *
 * <p>Numbers are big-endian. Any thread may call these methods, but only one at a time per file. All of them block on disk I/O.
 */
public final class SnapshotFile {
    private static final byte[] MAGIC = {(byte) 0x89, 'R', 'E', 'G', 'S', 'N', 'A', 'P'};
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = MAGIC.length + Integer.BYTES;
    private static final int DIGEST_BYTES = 32;
    private static final int FOOTER_BYTES = Long.BYTES + DIGEST_BYTES + MAGIC.length;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final String UNFINISHED = ".unfinished";

    private SnapshotFile() {}

    /**
     * Writes a snapshot, atomically replacing any existing file. On return the file is durable. After an exception it has either its
     * previous or its new content.
     *
     * @return the length of the file
     */
    public static long write(Path file, StateImage image, String clusterId) throws IOException {
        Path target = file.toAbsolutePath();
        Path unfinished = target.resolveSibling(target.getFileName() + UNFINISHED);
        long length;
        try {
            try (FileChannel channel = FileChannel.open(
                    unfinished,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE)) {
                writeContent(channel, image, clusterId);
                channel.force(true);
                length = channel.size();
            }
            Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(unfinished);
        }
        force(directoryOf(target), StandardOpenOption.READ);
        return length;
    }

    private static void writeContent(FileChannel channel, StateImage image, String clusterId) throws IOException {
        MessageDigest digest = sha256();
        OutputStream out = new PeriodicFsyncStream(Channels.newOutputStream(channel), () -> channel.force(false));
        DigestOutputStream digested = new DigestOutputStream(out, digest);
        digested.write(MAGIC);
        digested.write(ByteBuffer.allocate(Integer.BYTES).putInt(VERSION).array());
        StateImageCodec.write(image, clusterId, digested);
        digested.write(
                ByteBuffer.allocate(Long.BYTES).putLong(channel.position()).array());
        out.write(digest.digest());
        out.write(MAGIC);
    }

    /**
     * Verifies the format and checksum of a snapshot file.
     *
     * @throws CorruptSnapshotException if the file is corrupt or has an unsupported format
     * @throws IOException if the file is missing or cannot be read
     */
    public static void verify(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            verify(channel);
        } catch (CorruptSnapshotException e) {
            throw e.withContext(file.toString());
        }
    }

    /** Returns whether a snapshot file matches its checksum, regardless of its format version. */
    public static boolean isIntact(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            requireMinimumSize(channel.size());
            verifyFooter(channel);
            return true;
        } catch (CorruptSnapshotException e) {
            return false;
        }
    }

    /** Like {@link #readState}, but returns the immutable state image. */
    public static StateImage read(Path file, String expectedClusterId) throws IOException {
        return readState(file, expectedClusterId).image();
    }

    /**
     * {@linkplain #verify Verifies} a snapshot file, and then returns a state machine that continues from it.
     *
     * @throws CorruptSnapshotException if the file is corrupt or belongs to another cluster
     * @throws IOException if the file is missing or cannot be read
     */
    public static RegistryState readState(Path file, String expectedClusterId) throws IOException {
        return readState(file, expectedClusterId, () -> {});
    }

    /** Like {@link #readState(Path, String)}, but runs {@code onVerified} between verifying the file and building the state. */
    public static RegistryState readState(Path file, String expectedClusterId, Runnable onVerified) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            verify(channel);
            onVerified.run();
            long recordBytes = channel.size() - HEADER_BYTES - FOOTER_BYTES;
            InputStream records = Channels.newInputStream(channel.position(HEADER_BYTES));
            return StateImageCodec.readState(new LimitedInputStream(records, recordBytes), expectedClusterId);
        } catch (CorruptSnapshotException e) {
            throw e.withContext(file.toString());
        }
    }

    private static void requireMinimumSize(long size) throws CorruptSnapshotException {
        if (size < HEADER_BYTES + FOOTER_BYTES) {
            throw new CorruptSnapshotException("size: " + size + " (expected: >= " + (HEADER_BYTES + FOOTER_BYTES)
                    + " bytes of header and footer)");
        }
    }

    private static void verify(FileChannel channel) throws IOException {
        requireMinimumSize(channel.size());
        ByteBuffer header = read(channel, 0, HEADER_BYTES);
        if (!startsWithMagic(header)) {
            throw new CorruptSnapshotException("not a snapshot file: invalid magic number in the header");
        }
        int version = header.getInt();
        if (version != VERSION) {
            throw new CorruptSnapshotException("version: " + Integer.toUnsignedString(version) + " (expected: "
                    + VERSION + "; a newer format requires a newer node version)");
        }
        verifyFooter(channel);
    }

    private static void verifyFooter(FileChannel channel) throws IOException {
        long size = channel.size();
        ByteBuffer footer = read(channel, size - FOOTER_BYTES, FOOTER_BYTES);
        long length = footer.getLong();
        byte[] digest = new byte[DIGEST_BYTES];
        footer.get(digest);
        if (!startsWithMagic(footer)) {
            throw new CorruptSnapshotException("invalid snapshot footer: the file is truncated or corrupt");
        }
        if (length != size - FOOTER_BYTES) {
            throw new CorruptSnapshotException("length: " + (size - FOOTER_BYTES) + " (expected: " + length + ')');
        }
        if (!Arrays.equals(digest, digest(channel, length + Long.BYTES))) {
            throw new CorruptSnapshotException("SHA-256 checksum mismatch: the file is corrupt");
        }
    }

    private static boolean startsWithMagic(ByteBuffer bytes) {
        byte[] start = new byte[MAGIC.length];
        bytes.get(start);
        return Arrays.equals(start, MAGIC);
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

    /**
     * Makes a file written by other code durable. Fsyncs the file, its directory, and that directory's parent, because the directory may
     * have been moved into place together with the file.
     */
    public static void fsync(Path file) throws IOException {
        Path target = file.toAbsolutePath();
        Path directory = directoryOf(target);
        force(target, StandardOpenOption.WRITE);
        force(directory, StandardOpenOption.READ);
        Path above = directory.getParent();
        if (above != null) {
            force(above, StandardOpenOption.READ);
        }
    }

    private static Path directoryOf(Path file) {
        Path directory = file.getParent();
        if (directory == null) {
            throw new IllegalArgumentException("file: " + file + " (expected: a file in a directory)");
        }
        return directory;
    }

    private static void force(Path path, StandardOpenOption access) throws IOException {
        try (FileChannel channel = FileChannel.open(path, access)) {
            channel.force(true);
        }
    }

    /** Deletes the temporary files of interrupted snapshot writes. Must not be called while a snapshot is being written. */
    public static void deleteUnfinished(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, '*' + UNFINISHED)) {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JVM", e);
        }
    }
}
