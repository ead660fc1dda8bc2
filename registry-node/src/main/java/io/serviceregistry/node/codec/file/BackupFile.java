package io.serviceregistry.node.codec.file;

import static io.serviceregistry.node.codec.file.ChecksummedFormat.BUFFER_BYTES;
import static io.serviceregistry.node.codec.file.ChecksummedFormat.FOOTER_BYTES;
import static io.serviceregistry.node.codec.file.ChecksummedFormat.HEADER_BYTES;

import com.google.protobuf.InvalidProtocolBufferException;
import io.serviceregistry.node.codec.CorruptSnapshotException;
import io.serviceregistry.node.codec.StateImageCodec;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.proto.v1.BackupHeader;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Reads and writes backup files in the format described in backup.proto. Later versions can read a backup, and so can tools that treat the
 * state as opaque. A corrupt backup is always rejected. Thread-safe.
 */
public final class BackupFile {
    private static final ChecksummedFormat FILE = new ChecksummedFormat("backup", 0x89_52_45_47_42_4B_55_50L, 1);
    private static final int PREFIX_BYTES = HEADER_BYTES + Integer.BYTES;

    private BackupFile() {}

    /** Writes a backup of the view's state. Does not close the stream, and does not retain the written bytes in memory. */
    public static void write(CatalogView view, BackupMetadata origin, OutputStream out) throws IOException {
        byte[] header = header(view.image(), origin).toByteArray();
        FILE.write(out, content -> {
            content.writeInt(header.length);
            content.write(header);
            StateImageCodec.write(view.image(), origin.clusterId(), content);
        });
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
                .setOverrides(image.overrides().size() + image.weightOverrides().size())
                .setFeatureLevel(scalars.featureLevel())
                .setStateDigest("%016x".formatted(image.digest()))
                .addAllPeerAddresses(origin.peerAddresses())
                .setSalvaged(origin.salvaged())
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
            requireFormat("format of the file", verify(channel), FILE.version());
            long end = channel.size() - FOOTER_BYTES;
            InputStream buffered =
                    new BufferedInputStream(Channels.newInputStream(channel.position(HEADER_BYTES)), BUFFER_BYTES);
            DataInputStream in = new DataInputStream(new LimitedInputStream(buffered, end - HEADER_BYTES));
            BackupHeader header = header(in, end - PREFIX_BYTES);
            requireFormat("format of the state", header.getStateFormat(), StateImageCodec.FORMAT);
            requireSupportedLevel(header.getFeatureLevel());
            return new BackupContents(
                    header.getClusterId(),
                    header.getPeerAddressesList(),
                    header.getTakenAtUnixMillis(),
                    header.getSalvaged(),
                    image(in, header));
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

    /** Verifies the file's magic numbers, length and checksum, and returns its format version. */
    private static int verify(FileChannel channel) throws IOException {
        long size = channel.size();
        if (size < PREFIX_BYTES + FOOTER_BYTES) {
            throw new CorruptSnapshotException("file is too short to be a backup: " + size + " bytes");
        }
        int version = FILE.readVersion(channel);
        FILE.verifyFooter(channel);
        return version;
    }
}
