package io.serviceregistry.client.internal.view;

import com.google.protobuf.InvalidProtocolBufferException;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.client.internal.model.ClientResponseMapper;
import io.serviceregistry.client.internal.model.InstanceProtoEncoder;
import io.serviceregistry.internal.file.FileMode;
import io.serviceregistry.internal.file.StagedFile;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The cache file of a view. It contains a magic number, a CRC-32C of the rest, the save time in epoch milliseconds, the addresses that
 * the client was configured with, and a {@code Discover} response. Version 1 lacks the addresses.
 *
 * <p>The file is used before any node has reported the identity of its cluster, so only a client that has one of its addresses loads it.
 *
 * <p>The file is replaced atomically, and a corrupt file is ignored. It is not fsynced, so a power loss may leave an older version.
 */
final class ViewCacheFile {

    private static final ClientLog log = ClientLog.of(ViewCacheFile.class);

    private static final long MAGIC_VERSION_1 = 0x5256_4945_5700_0001L; // "RVIEW" and the version
    private static final long MAGIC = MAGIC_VERSION_1 + 1;
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES + Long.BYTES;
    private static final int MAX_READABLE_NAME = 60; // leaves space for the digest within a 255-byte file name

    private final Path file;
    private final List<String> addresses;

    /** Locates the cache file of a query in a directory. Queries that select different instances use different files. */
    ViewCacheFile(Path directory, ViewQuery query, ClusterChoice cluster, List<String> addresses) {
        this.file = directory.resolve(name(query, cluster));
        this.addresses = addresses;
    }

    void save(CachedServiceViewFile view) throws IOException {
        byte[] response = DiscoverResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder()
                        .setClusterId(view.cluster().clusterId())
                        .setFoundingId(view.cluster().foundingId())
                        .setCluster(view.clusterName())
                        .setRevision(view.revision()))
                .addAllInstances(
                        view.instances().stream().map(InstanceProtoEncoder::of).toList())
                .build()
                .toByteArray();
        byte[] origin = String.join(",", addresses).getBytes(StandardCharsets.UTF_8);
        ByteBuffer content = ByteBuffer.allocate(HEADER_BYTES + Integer.BYTES + origin.length + response.length);
        content.putLong(MAGIC).putInt(0).putLong(view.savedAt().toEpochMilli());
        content.putInt(origin.length).put(origin).put(response);
        content.putInt(Long.BYTES, checksum(content));
        Files.createDirectories(file.toAbsolutePath().getParent());
        StagedFile.replaceWithoutFsync(file, content.array(), FileMode.OWNER_ONLY);
    }

    /** Returns the saved view, or empty if the file is missing, unreadable, corrupt or from another registry. */
    Optional<CachedServiceViewFile> load() {
        try {
            ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
            if (content.remaining() < HEADER_BYTES
                    || (content.getLong(0) != MAGIC && content.getLong(0) != MAGIC_VERSION_1)
                    || content.getInt(Long.BYTES) != checksum(content)) {
                log.warn("Ignoring view cache file {}: it is corrupt or has an unsupported version", file);
                return Optional.empty();
            }
            content.position(HEADER_BYTES);
            List<String> origin = content.getLong(0) == MAGIC ? readAddresses(content) : addresses;
            if (Collections.disjoint(origin, addresses)) {
                log.info("Ignoring view cache file {}: it is from the registry at {}", file, origin);
                return Optional.empty();
            }
            DiscoverResponse response = DiscoverResponse.parseFrom(content.slice());
            return Optional.of(new CachedServiceViewFile(
                    ClusterIdentity.of(response.getHeader()),
                    ClientResponseMapper.clusterName(response.getHeader()),
                    response.getHeader().getRevision(),
                    ClientResponseMapper.instances(response).instances(),
                    Instant.ofEpochMilli(content.getLong(Long.BYTES + Integer.BYTES))));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            // IllegalArgumentException indicates a value that no node would send.
            log.warn("Ignoring view cache file {}: it cannot be parsed", file, e);
            return Optional.empty();
        } catch (IOException e) {
            log.warn("Ignoring view cache file {}: it cannot be read: {}", file, e.toString());
            return Optional.empty();
        }
    }

    private static List<String> readAddresses(ByteBuffer content) {
        int length = content.remaining() < Integer.BYTES ? -1 : content.getInt();
        if (length < 0 || length > content.remaining()) {
            throw new IllegalArgumentException("length of the addresses: " + length + " (expected: within the file)");
        }
        byte[] text = new byte[length];
        content.get(text);
        return List.of(new String(text, StandardCharsets.UTF_8).split(",", -1));
    }

    private static int checksum(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content.duplicate().position(Long.BYTES + Integer.BYTES).limit(content.capacity()));
        return (int) crc.getValue();
    }

    /** Returns a file name with a readable prefix and a digest, which keeps it unique for any query. */
    private static String name(ViewQuery query, ClusterChoice cluster) {
        String identity = query.namespace() + '\n' + query.service() + '\n' + query.selector();
        if (!cluster.equals(ClusterChoice.DEFAULT)) {
            identity += '\n' + cluster.name() + '\n' + cluster.minHealthy();
        }
        if (query.passingOnly()) {
            identity += "\npassing";
        }
        String readable = (query.namespace() + '.' + query.service()).replaceAll("[^A-Za-z0-9._-]", "_");
        return readable.substring(0, Math.min(MAX_READABLE_NAME, readable.length())) + '-'
                + sha256(identity).substring(0, 16) + ".view";
    }

    private static String sha256(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JVM supports SHA-256
        }
    }
}
