package io.serviceregistry.node.raft.storage;

import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.node.codec.file.SnapshotFile;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.raft.storage.DurableLogIndexFile.Mark;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Writes the Raft files of a member that starts from a restored state: a snapshot, no log, the term of the snapshot's last entry, and no
 * vote. The first leader is elected in a later term. All members have the same files, so any of them can become the leader.
 *
 * <p>Depends on Ratis' directory layout. Blocks on disk I/O.
 */
public final class RestoredStorageWriter {
    private RestoredStorageWriter() {}

    /**
     * Writes and fsyncs the Raft files, which must not exist yet.
     *
     * @param storageDir the directory of the Raft log and snapshots
     * @return the SHA-256 of the snapshot as 64 hexadecimal digits; members with equal fingerprints have the same state
     */
    public static String write(Path storageDir, String clusterId, StateImage image) throws IOException {
        long term = image.scalars().term();
        Path group = RaftPaths.groupDirectory(storageDir, clusterId);
        Path current = Files.createDirectories(group.resolve("current"));
        Path snapshots = Files.createDirectories(group.resolve("sm"));
        Path snapshot = snapshots.resolve(SnapshotDirectory.name(TermIndex.valueOf(term, image.logIndex())));
        SnapshotFile.write(snapshot, image, clusterId);
        TermAndVoteFile.write(current, term, "");
        DurableLogIndexFile.open(RaftPaths.lowWaterFile(storageDir)).raise(new Mark(term, image.logIndex()));
        for (Path directory : new Path[] {snapshots, current, group, storageDir}) {
            DurableFiles.fsync(directory);
        }
        DurableFiles.fsyncParent(storageDir);
        return fingerprint(snapshot);
    }

    private static String fingerprint(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            new DigestInputStream(in, digest).transferTo(OutputStream.nullOutputStream());
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is missing, which every Java platform has", e);
        }
    }
}
