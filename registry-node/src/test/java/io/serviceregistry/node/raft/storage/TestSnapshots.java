package io.serviceregistry.node.raft.storage;

import io.serviceregistry.node.codec.file.SnapshotFile;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.raft.TestRaftGroupConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.MD5FileUtil;

/** Creates snapshots of an empty registry at a given log position. */
public final class TestSnapshots {
    public static final String CLUSTER = "cluster-1";

    private TestSnapshots() {}

    public static StateImage image(long term, long index) {
        RegistryState state = new RegistryState(StateImage.empty());
        state.skipTo(term, index);
        return state.image();
    }

    /** Writes a snapshot file as a node does. */
    public static Path write(Path directory, long term, long index) throws IOException {
        Path file = directory.resolve("snapshot." + term + '_' + index);
        SnapshotFile.write(file, image(term, index), CLUSTER);
        return file;
    }

    /** Writes a snapshot and its MD5 file, as Ratis does when the last chunk has arrived. */
    public static Path receive(Path directory, long term, long index) throws IOException {
        Files.createDirectories(directory);
        Path file = write(directory, term, index);
        Files.writeString(
                file.resolveSibling(file.getFileName() + ".md5"),
                "0123456789abcdef0123456789abcdef *" + file.getFileName() + '\n');
        return file;
    }

    /** Returns the request that transfers a whole snapshot to a member of {@link TestRaftGroupConfig}, in a single chunk. */
    public static InstallSnapshotRequestProto.Builder inOneChunk(Path directory, long term, long index)
            throws IOException {
        Path file = directory.resolve("snapshot." + term + '_' + index);
        SnapshotFile.write(file, image(term, index), TestRaftGroupConfig.CLUSTER);
        return InstallSnapshotRequestProto.newBuilder()
                .setLeaderTerm(term)
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setRequestId("install")
                        .setTermIndex(TermIndex.valueOf(term, index).toProto())
                        .setDone(true)
                        .addFileChunks(FileChunkProto.newBuilder()
                                .setFilename("sm/" + file.getFileName())
                                .setFileDigest(ByteString.copyFrom(MD5FileUtil.computeMd5ForFile(file.toFile())
                                        .getDigest()))
                                .setData(ByteString.copyFrom(Files.readAllBytes(file)))
                                .setDone(true)));
    }

    public static void flip(Path file, int bit) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bit / 8] ^= (byte) (1 << bit % 8);
        Files.write(file, bytes);
    }
}
