package io.serviceregistry.node.raft.storage;

import io.serviceregistry.node.raft.workaround.CacheEvictionStopper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;

/** Writes and reads small Raft logs on disk with Ratis' own classes. */
final class TestRaftLogs {
    static final SizeInBytes LARGEST_ENTRY =
            SizeInBytes.valueOf("4KB"); // small, because the reader allocates a buffer of this size

    private TestRaftLogs() {}

    /** Writes entries 0 to {@code entries - 1} of term 1, and returns the directory of the segments. The last segment is open. */
    static Path write(Path root, int entries) throws IOException {
        return write(root, entries, index -> ("entry " + index).getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a log whose entries have the given contents, and returns the directory of the segments. */
    static Path write(Path root, int entries, LongFunction<byte[]> contents) throws IOException {
        try (RaftStorage storage = storage(root, RaftStorage.StartupOption.FORMAT)) {
            SegmentedRaftLog log = log(storage);
            log.open(-1, null);
            for (int i = 0; i < entries; i++) {
                log.appendEntry(entry(i, contents.apply(i))).join();
            }
            List<Path> files = files(root.resolve("current"));
            List<byte[]> written = new ArrayList<>();
            for (Path file : files) {
                // Saved as a crash would leave them, because closing the log removes the padding.
                written.add(Files.readAllBytes(file));
            }
            close(log);
            for (Path file : files(root.resolve("current"))) {
                Files.delete(file);
            }
            for (int i = 0; i < files.size(); i++) {
                Files.write(files.get(i), written.get(i));
            }
        }
        return root.resolve("current");
    }

    /** Returns the bytes that Ratis writes for consecutive entries of term 1. */
    static byte[] records(long first, int count, LongFunction<byte[]> contents) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (long index = first; index < first + count; index++) {
            ByteArrayOutputStream record = new ByteArrayOutputStream();
            try {
                entry(index, contents.apply(index)).writeDelimitedTo(record);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            CRC32C checksum = new CRC32C();
            checksum.update(record.toByteArray());
            out.writeBytes(record.toByteArray());
            out.writeBytes(
                    ByteBuffer.allocate(4).putInt((int) checksum.getValue()).array());
        }
        return out.toByteArray();
    }

    /** Returns the index of the last entry that Ratis finds when it opens the log. */
    static long lastIndex(Path root) throws IOException {
        try (RaftStorage storage = storage(root, RaftStorage.StartupOption.RECOVER)) {
            SegmentedRaftLog log = log(storage);
            try {
                log.open(-1, null);
                return log.getNextIndex() - 1;
            } finally {
                close(log);
            }
        }
    }

    /** Closes an idle log. The interrupt keeps Ratis from waiting a second for its worker thread, which then ends by itself. */
    private static void close(SegmentedRaftLog log) throws IOException {
        CacheEvictionStopper.stop(log);
        Thread.currentThread().interrupt();
        try {
            log.close();
        } finally {
            Thread.interrupted();
        }
    }

    /** Returns the segment files of a log, oldest first. */
    static List<Path> files(Path current) throws IOException {
        try (Stream<Path> files = Files.list(current)) {
            return files.filter(file -> String.valueOf(file.getFileName()).startsWith("log_"))
                    .sorted() // log_0-5 before log_6-9 before log_inprogress_10
                    .toList();
        }
    }

    static LogEntryProto entry(long index, byte[] content) {
        ByteString data = ByteString.copyFrom(content);
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(data))
                .build();
    }

    static RaftStorage storage(Path root, RaftStorage.StartupOption option) throws IOException {
        RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(root.toFile())
                .setOption(option)
                .setLogCorruptionPolicy(RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf("0"))
                .build();
        storage.initialize();
        return storage;
    }

    static SegmentedRaftLog log(RaftStorage storage) {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("64"));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, LARGEST_ENTRY);
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf("8KB"));
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("32"));
        RaftServerConfigKeys.Log.setCorruptionPolicy(properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        return SegmentedRaftLog.newBuilder()
                .setMemberId(RaftGroupMemberId.valueOf(RaftPeerId.valueOf("n1"), RaftGroupId.randomId()))
                .setStorage(storage)
                .setProperties(properties)
                .build();
    }
}
