package io.serviceregistry.node.codec.file;

import static io.serviceregistry.node.codec.file.ChecksummedFormat.FOOTER_BYTES;
import static io.serviceregistry.node.codec.file.ChecksummedFormat.HEADER_BYTES;

import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.internal.file.StagedFile;
import io.serviceregistry.node.codec.CorruptSnapshotException;
import io.serviceregistry.node.codec.StateImageCodec;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Reads and writes snapshot files: the records of {@link StateImageCodec} in a {@link ChecksummedFormat}. Writes are atomic, and a corrupt
 * file is always rejected. Any thread may call these methods, but only one at a time per file. All of them block on disk I/O.
 */
public final class SnapshotFile {
    private static final ChecksummedFormat FILE = new ChecksummedFormat("snapshot", 0x89_52_45_47_53_4E_41_50L, 1);
    private static final String UNFINISHED = ".unfinished";

    private SnapshotFile() {}

    /**
     * Writes a snapshot, atomically replacing any existing file. On return the file is durable. After an exception it has either its
     * previous or its new content.
     *
     * @return the length of the file
     */
    public static long write(Path file, StateImage image, String clusterId) throws IOException {
        try (StagedFile staged = StagedFile.createNamed(file, file.getFileName() + UNFINISHED)) {
            staged.write(channel -> {
                OutputStream out =
                        new PeriodicFsyncStream(Channels.newOutputStream(channel), () -> channel.force(false));
                FILE.write(out, content -> StateImageCodec.write(image, clusterId, content));
            });
            long length = Files.size(staged.path());
            staged.commit();
            return length;
        }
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
            FILE.verifyFooter(channel);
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
        return readState(file, expectedClusterId, StateImage.empty(), () -> {});
    }

    /**
     * Like {@link #readState(Path, String)}, but shares equal data with {@code replaced}, and runs {@code onVerified} between verifying the
     * file and building the state.
     */
    public static RegistryState readState(Path file, String expectedClusterId, StateImage replaced, Runnable onVerified)
            throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            verify(channel);
            onVerified.run();
            long recordBytes = channel.size() - HEADER_BYTES - FOOTER_BYTES;
            InputStream records = Channels.newInputStream(channel.position(HEADER_BYTES));
            return StateImageCodec.readState(new LimitedInputStream(records, recordBytes), expectedClusterId, replaced);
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
        int version = FILE.readVersion(channel);
        if (version != FILE.version()) {
            throw new CorruptSnapshotException("version: " + Integer.toUnsignedString(version) + " (expected: "
                    + FILE.version() + "; a newer format requires a newer node version)");
        }
        FILE.verifyFooter(channel);
    }

    /**
     * Makes a file written by other code durable. Fsyncs the file, its directory, and that directory's parent, because the directory may
     * have been moved into place together with the file.
     */
    public static void fsync(Path file) throws IOException {
        Path directory = file.toAbsolutePath().resolveSibling("");
        DurableFiles.fsync(file);
        DurableFiles.fsync(directory);
        DurableFiles.fsyncParent(directory);
    }

    /** Deletes the temporary files of interrupted snapshot writes. Must not be called while a snapshot is being written. */
    public static void deleteUnfinished(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, '*' + UNFINISHED)) {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
        }
    }
}
