package io.serviceregistry.node.raft.storage;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.storage.file.ChecksummedProperties;
import io.serviceregistry.node.storage.file.StorageRepairRecorder;
import io.serviceregistry.node.storage.file.StorageRepairRecorder.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps {@code raft-meta.conf}, the only record of the membership once the log is purged, at the newest configuration.
 *
 * <p>In Ratis 3.3.1 two threads write that file through one temporary file, without a lock: the one that applies entries, and the one
 * that installs a snapshot. An older configuration can replace a newer one, the two can be mixed, and one of the writes can fail. Ratis
 * also writes the file after it has installed the snapshot, so a crash in between leaves the new state with the old members.
 *
 * <p>Each of those writes is followed by {@link #afterWrite}, which repairs the file. A crash before the repair is covered by a second
 * file, which {@link #beforeInstall} writes and {@link #recover} reads at the next start.
 *
 * <p>Ratis' file has no checksum. A copy with a checksum takes precedence at the next start. If a crash left the copy behind, the log or
 * the second file still has the newer configuration. Thread-safe; blocks on the disk.
 */
public final class RaftConfigurationFile {
    private final Path file;
    private final Path copy;
    private final Path received;
    private final Path snapshots;
    private @Nullable LogEntryProto newest;
    private boolean isCopyBehind;

    /**
     * @param group the directory of the Raft group, which need not exist yet
     */
    RaftConfigurationFile(Path group) {
        this.file = group.resolve("current").resolve("raft-meta.conf");
        this.copy = file.resolveSibling("raft-meta.conf.copy");
        this.received = file.resolveSibling("raft-meta.conf.received");
        this.snapshots = group.resolve("sm");
    }

    /**
     * Repairs the file, and completes an install that a crash interrupted. Must be called before Ratis reads the file.
     *
     * @param isCopyOutdated whether an older release, which does not update the copy, ran last
     * @throws DamagedLogException if the membership is lost
     */
    synchronized void recover(boolean isCopyOutdated, StorageRepairRecorder repairs) throws IOException {
        // Ratis would restore the initial voters from this file, but only the node may decide to create a cluster.
        Files.deleteIfExists(file.resolveSibling("raft-meta.bootstrap"));
        Optional<LogEntryProto> copied = isCopyOutdated ? Optional.empty() : readCopy();
        if (copied.isPresent() && !copied.equals(read(file))) {
            boolean isDamaged =
                    read(file).filter(stored -> repeats(stored, copied.get())).isEmpty();
            write(file, copied.get());
            if (isDamaged) {
                repairs.record(
                        Kind.METADATA, "Restored the damaged or missing file " + file + " from " + copy.getFileName());
            }
        }
        completeInstall();
        Optional<LogEntryProto> stored = read(file);
        if (stored.isEmpty() && (Files.exists(file) || Files.exists(copy))) {
            throw new DamagedLogException(file + " is damaged, and has no intact second copy: the membership is lost");
        }
        if (stored.isPresent() && !stored.equals(copied)) {
            if (copied.isEmpty() && !isCopyOutdated && Files.exists(copy)) {
                repairs.record(Kind.METADATA, "Restored the damaged file " + copy + " from " + file.getFileName());
            }
            writeCopy(stored.get());
        }
        newest = stored.orElse(null);
    }

    /** Returns the number of voters in the stored configuration, or empty if there is none yet. */
    synchronized OptionalInt voters() {
        return newest == null
                ? OptionalInt.empty()
                : OptionalInt.of(newest.getConfigurationEntry().getPeersCount());
    }

    private void completeInstall() throws IOException {
        Optional<LogEntryProto> ofSnapshot = read(received);
        if (ofSnapshot.isPresent()) {
            long index = ofSnapshot.get().getIndex();
            boolean isStored =
                    read(file).filter(stored -> stored.getIndex() >= index).isPresent();
            if (!isStored && hasSnapshotFrom(index)) {
                write(file, ofSnapshot.get());
            }
            Files.delete(received);
        }
    }

    /** Saves the configuration of a snapshot that is about to be installed. */
    public synchronized void beforeInstall(LogEntryProto configuration) throws IOException {
        write(received, configuration);
    }

    /**
     * Repairs the file after Ratis has tried to write it. On return, the members of {@code configuration} or of a later one are durable.
     *
     * <p>Each new leader repeats the members. That entry is left to {@link #flushCopy}, because two more fsyncs would delay the failover.
     */
    public synchronized void afterWrite(LogEntryProto configuration) throws IOException {
        LogEntryProto expected =
                newest == null || configuration.getIndex() >= newest.getIndex() ? configuration : newest;
        boolean isNew = !expected.equals(newest);
        boolean changesMembers = isNew && (newest == null || !repeats(expected, newest));
        isCopyBehind |= isNew;
        newest = expected;
        if (!read(file).filter(expected::equals).isPresent()) {
            write(file, expected);
        }
        if (changesMembers) {
            flushCopy();
        }
    }

    /** Brings the copy up to date. Must be called periodically. */
    public void flushCopy(FaultHandler faults) {
        try {
            flushCopy();
        } catch (IOException e) {
            faults.onDiskFailure("the membership cannot be written", e);
        }
    }

    synchronized void flushCopy() throws IOException {
        if (isCopyBehind && newest != null) {
            writeCopy(newest); // also makes the name of Ratis' file durable
            isCopyBehind = false;
        }
    }

    private static boolean repeats(LogEntryProto later, LogEntryProto earlier) {
        return later.getIndex() > earlier.getIndex()
                && later.getConfigurationEntry().equals(earlier.getConfigurationEntry());
    }

    private void writeCopy(LogEntryProto configuration) throws IOException {
        Properties properties = new Properties();
        properties.setProperty("entry", HexFormat.of().formatHex(configuration.toByteArray()));
        ChecksummedProperties.write(properties, "A copy of raft-meta.conf. Do not edit.", copy);
    }

    private Optional<LogEntryProto> readCopy() throws IOException {
        Optional<Properties> intact = ChecksummedProperties.read(copy);
        return intact.isEmpty()
                ? Optional.empty()
                : Optional.of(LogEntryProto.parseFrom(
                        HexFormat.of().parseHex(intact.get().getProperty("entry", ""))));
    }

    private boolean hasSnapshotFrom(long index) throws IOException {
        return Files.isDirectory(snapshots)
                && SnapshotDirectory.files(snapshots).stream().anyMatch(each -> SnapshotDirectory.index(each) >= index);
    }

    /** Returns the stored configuration, or empty if the file is missing or holds none. */
    private static Optional<LogEntryProto> read(Path path) throws IOException {
        try {
            return Optional.of(LogEntryProto.parseFrom(Files.readAllBytes(path)))
                    .filter(LogEntryProto::hasConfigurationEntry);
        } catch (NoSuchFileException | InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    private void write(Path target, LogEntryProto configuration) throws IOException {
        Path temporary = file.resolveSibling("raft-meta.conf.new"); // Ratis uses .tmp
        Files.write(temporary, configuration.toByteArray(), CREATE, TRUNCATE_EXISTING, WRITE, SYNC);
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        DurableFiles.fsyncParent(target);
    }
}
