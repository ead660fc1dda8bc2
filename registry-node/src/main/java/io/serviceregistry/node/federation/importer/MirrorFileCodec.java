package io.serviceregistry.node.federation.importer;

import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.mirror.MirrorCheckpoint;
import io.serviceregistry.node.mirror.MirrorContent;
import io.serviceregistry.node.mirror.MirrorImportException;
import io.serviceregistry.node.mirror.MirrorQuota;
import io.serviceregistry.node.mirror.RemotePosition;
import io.serviceregistry.proto.v1.Instance;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.pcollections.TreePMap;

/**
 * The file format of a mirror: a header, each instance as a message of the public API with its remaining retention, and a CRC32C. The file
 * is only a cache, so a node discards a file of another format.
 */
final class MirrorFileCodec {
    /** "REGMIR", and the format version. */
    private static final long MAGIC = 0x5245_474D_4952_0001L;

    /** Maximum size of an encoded instance, several times what validation permits. */
    private static final int MAX_INSTANCE_BYTES = 512 << 10;

    private static final long NOT_RETAINED = -1;

    private MirrorFileCodec() {}

    /** Returns the SHA-256 of a text in hexadecimal. */
    static String digest(String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Writes a mirror. {@code logIndex} is an index of the local Raft log at which the mirror was configured. */
    static void write(OutputStream file, MirrorCheckpoint mirror, long logIndex, long nowNanos) throws IOException {
        CRC32C checksum = new CRC32C();
        DataOutputStream out = new DataOutputStream(new CheckedOutputStream(file, checksum));
        out.writeLong(MAGIC);
        out.writeLong(logIndex);
        out.writeUTF(mirror.position().clusterId());
        out.writeLong(mirror.position().bootstrapId());
        out.writeLong(mirror.position().revision());
        out.writeLong(mirror.position().timeMillis());
        out.writeUTF(mirror.credentials());
        out.writeLong(mirror.firstResumableRevision());
        out.writeInt(mirror.content().size());
        Iterable<InstanceView> instances = mirror.content().instances()::iterator;
        for (InstanceView instance : instances) {
            byte[] message = InstanceProtoMapper.withoutLease(instance).toByteArray();
            out.writeInt(message.length);
            out.write(message);
            Long until = mirror.retainedUntilNanos().get(instance.instance().key());
            out.writeLong(until == null ? NOT_RETAINED : Math.max(0, until - nowNanos));
        }
        out.writeLong(checksum.getValue());
        out.flush();
    }

    /** Reads the log index from the start of a file, without verifying the checksum. */
    static long readLogIndex(InputStream file) throws IOException {
        DataInputStream in = new DataInputStream(file);
        if (in.readLong() != MAGIC) {
            throw new IOException("unknown format");
        }
        return in.readLong();
    }

    /** Reads a mirror, and reserves its size. Throws {@link MirrorImportException} if an instance is invalid or exceeds a limit. */
    static MirrorCheckpoint read(InputStream file, String namespace, MirrorQuota.Share quota, long nowNanos)
            throws IOException {
        CRC32C checksum = new CRC32C();
        DataInputStream in = new DataInputStream(new CheckedInputStream(file, checksum));
        readLogIndex(in);
        RemotePosition position = new RemotePosition(in.readUTF(), in.readLong(), in.readLong(), in.readLong());
        String credentials = in.readUTF();
        long firstResumableRevision = in.readLong();
        MirrorContent content = MirrorContent.EMPTY;
        TreePMap<InstanceKey, Long> retained = TreePMap.empty();
        for (int remaining = in.readInt(); remaining > 0; remaining--) {
            int length = in.readInt();
            if (length < 0 || length > MAX_INSTANCE_BYTES) {
                throw new IOException("invalid record length");
            }
            InstanceView instance = RemoteMessageDecoder.instance(namespace, Instance.parseFrom(in.readNBytes(length)));
            InstanceKey key = instance.instance().key();
            content = content.with(key, instance, position.revision());
            quota.reserve(content);
            long retentionNanos = in.readLong();
            if (retentionNanos != NOT_RETAINED) {
                retained = retained.plus(key, nowNanos + retentionNanos);
            }
        }
        if (checksum.getValue() != in.readLong() || in.read() >= 0) {
            throw new IOException("wrong checksum");
        }
        return new MirrorCheckpoint(position, content, credentials, retained, firstResumableRevision);
    }
}
