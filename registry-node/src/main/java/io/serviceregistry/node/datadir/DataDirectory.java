package io.serviceregistry.node.datadir;

import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.node.config.cluster.NodeIdentityFile;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.identity.RefusalStore;
import io.serviceregistry.node.identity.VoterId;
import io.serviceregistry.node.storage.file.ChecksummedProperties;
import io.serviceregistry.node.storage.file.RedundantFile;
import io.serviceregistry.node.storage.file.StorageRepairRecorder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of a node, with its lock file, its identity file, and the Raft log and snapshots.
 *
 * <p>The identity file is written once. A node never starts on the directory of another node or cluster, because it would present that
 * node's votes and log entries as its own.
 */
public final class DataDirectory implements AutoCloseable {
    private static final String FORMAT = "1";

    private static final Pattern MANAGED_FILE = Pattern.compile(
            "log\\.created|raft(\\..*)?|damaged|mirrors|start\\.refused|(node|membership|addresses|voters)\\.properties(\\..*)?");

    /** A marker file that exists for the whole duration of a restore. */
    private static final String RESTORE_MARKER = "restore.unfinished";

    /** The subdirectory that contains the previous data while a {@link ClusterRecovery} is moving it aside. */
    static final String RECOVERY_STAGING = "before-recovery.unfinished";

    /**
     * A marker file that records that a Raft log was created. It is outside {@code raft*}, so that a node that lost those files does not
     * vote as if it were starting for the first time.
     */
    private static final String LOG_CREATED = "log.created";

    private static final String REPLACE_DISK =
            "Move the whole data directory aside, start this node, and run: registryctl members replace ID";

    private final Path root;
    private final FileChannel lockChannel;
    private final StorageRepairRecorder repairs;

    private DataDirectory(Path root, FileChannel lockChannel, StorageRepairRecorder repairs) {
        this.repairs = repairs;
        this.root = root;
        this.lockChannel = lockChannel;
    }

    /**
     * Locks the data directory for a node, and creates it if it does not exist.
     *
     * @throws StartException if the directory is not writable, is in use, or belongs to another node or cluster
     */
    public static DataDirectory open(Path root, String clusterId, String nodeId) throws StartException {
        return open(root, clusterId, nodeId, DataDirectory::requireComplete);
    }

    /** Throws if {@link #open} would reject the directory's permissions, owner or an unfinished restore. Neither writes nor locks. */
    public static void check(Path root, String clusterId, String nodeId) throws StartException {
        Path existing = root.toAbsolutePath();
        while (existing != null && !Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
            existing = existing.getParent();
        }
        if (existing == null || !Files.isDirectory(existing) || !Files.isWritable(existing)) {
            throw rejected(root, "cannot be written: " + existing + " is not a writable directory");
        }
        requireComplete(root);
        requireNoOtherOwner(root, clusterId, nodeId);
    }

    /** A step that runs after the data directory is locked, and before its identity file is checked or written. */
    interface Preparation {
        void accept(Path root) throws IOException, StartException;
    }

    static DataDirectory open(Path root, String clusterId, String nodeId, Preparation prepare) throws StartException {
        FileChannel channel = null;
        try {
            Files.createDirectories(root);
            OwnerOnlyFiles.restrict(root);
            channel = FileChannel.open(root.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (tryLock(channel, false) == null) {
                throw rejected(root, "is in use by another process");
            }
            prepare.accept(root.toAbsolutePath());
            StorageRepairRecorder repairs = new StorageRepairRecorder(root.toAbsolutePath());
            claim(root.toAbsolutePath(), clusterId, nodeId, repairs);
            content(root).stream().filter(DataDirectory::isData).forEach(OwnerOnlyFiles::restrictTree);
            return new DataDirectory(root.toAbsolutePath(), channel, repairs); // Ratis needs an absolute path
        } catch (IOException e) {
            closeQuietly(channel);
            throw rejected(root, "cannot be written: " + e);
        } catch (StartException e) {
            closeQuietly(channel);
            throw e;
        }
    }

    static void requireComplete(Path root) throws StartException {
        if (Files.exists(root.resolve(RECOVERY_STAGING))) {
            throw rejected(root, "contains a recovery that was interrupted: run it again");
        }
        if (Files.exists(root.resolve(RESTORE_MARKER))) {
            throw rejected(root, "contains a restore that was interrupted: restore or recover again");
        }
        if (Files.exists(root.resolve(LOG_CREATED)) && Files.notExists(root.resolve("raft"))) {
            throw rejected(root, "has lost its directory raft, with the node's log and vote. " + REPLACE_DISK);
        }
    }

    /** Returns true if the directory has a log, and no restore or recovery is unfinished. */
    static boolean hasUsableLog(Path root) {
        return Files.exists(root.resolve("raft"))
                && Files.notExists(root.resolve(RESTORE_MARKER))
                && Files.notExists(root.resolve(RECOVERY_STAGING));
    }

    /** Returns true if a node has started Raft on the directory. */
    static boolean hasStarted(Path root) {
        return Files.exists(root.resolve(LOG_CREATED));
    }

    /** Rejects the data directory of another node or cluster. An unreadable identity file is tolerated. */
    static void requireNoOtherOwner(Path root, String clusterId, String nodeId) throws StartException {
        Properties owner = NodeIdentityFile.find(root).orElse(null);
        if (owner != null) {
            require(root, owner, "cluster.id", clusterId);
            require(root, owner, "node.id", nodeId);
        }
    }

    /** Takes a shared lock, which prevents a node from starting until the result is closed. Does not write to the directory. */
    static Closeable lockToRead(Path root) throws IOException, StartException {
        if (Files.notExists(root.resolve("lock"))) {
            return () -> {};
        }
        FileChannel channel = FileChannel.open(root.resolve("lock"), StandardOpenOption.READ);
        if (tryLock(channel, true) == null) {
            channel.close();
            throw rejected(root, "is in use by another process: stop the node first");
        }
        return channel;
    }

    /** Returns the files and subdirectories that the node itself writes. Operators may store other files in the data directory. */
    static List<Path> managedFiles(Path root) throws IOException {
        return content(root).stream()
                .filter(file ->
                        MANAGED_FILE.matcher(String.valueOf(file.getFileName())).matches())
                .toList();
    }

    /** Writes a marker file that prevents a node from starting on the directory until {@link #finishRestore} is called. */
    static void markUnfinished(Path root) throws IOException {
        Files.write(root.resolve(RESTORE_MARKER), new byte[0]);
        DurableFiles.fsync(root);
    }

    /** Requires an empty directory, or clears one that an interrupted restore left behind. */
    static void startRestore(Path root) throws IOException, StartException {
        Path mark = root.resolve(RESTORE_MARKER);
        if (Files.notExists(mark)) {
            // A restore that was killed while writing its marker leaves only this temporary file.
            Files.deleteIfExists(root.resolve(RESTORE_MARKER + ".tmp"));
            List<String> found = content(root).stream()
                    .map(file -> String.valueOf(file.getFileName()))
                    .toList();
            if (!found.isEmpty()) {
                throw rejected(
                        root,
                        "is not empty: it holds " + String.join(", ", found)
                                + " (expected: an empty directory to restore to; --recover moves the data aside)");
            }
            ChecksummedProperties.write(new Properties(), "A restore is under way, or was cut off.", mark);
        }
        for (Path file : managedFiles(root)) {
            DurableFiles.deleteTree(file);
        }
    }

    /** Lists the directory, ignoring the lock file and the file system's {@code lost+found}. */
    private static List<Path> content(Path root) throws IOException {
        try (Stream<Path> files = Files.list(root)) {
            return files.filter(file -> !List.of("lock", "lost+found").contains(String.valueOf(file.getFileName())))
                    .sorted()
                    .toList();
        }
    }

    /** Returns true for the Raft directory and for properties files. Operators may store other files in the data directory. */
    private static boolean isData(Path file) {
        return file.endsWith("raft") || file.toString().endsWith(".properties");
    }

    /** Marks a restore as complete, so that a node may start on the directory. The restored state must already be durable. */
    void finishRestore(String fingerprint) throws IOException {
        MembershipFile.writeRestored(root, fingerprint);
        Files.delete(root.resolve(RESTORE_MARKER));
        DurableFiles.fsync(root);
    }

    private static @Nullable FileLock tryLock(FileChannel channel, boolean shared) throws IOException {
        try {
            return channel.tryLock(0, Long.MAX_VALUE, shared);
        } catch (OverlappingFileLockException e) {
            return null; // locked by another node in the same process
        }
    }

    private static void claim(Path root, String clusterId, String nodeId, StorageRepairRecorder repairs)
            throws IOException, StartException {
        RedundantFile file = NodeIdentityFile.in(root);
        Properties found;
        try {
            found = file.recover(repairs).orElse(null);
        } catch (IOException e) {
            throw unusable(root, e);
        }
        if (found == null) {
            if (Files.exists(root.resolve("raft"))) {
                throw rejected(root, "has a log but no node.properties: cannot determine which node it belongs to");
            }
            write(file, clusterId, nodeId);
            return;
        }
        require(root, found, "format", FORMAT);
        require(root, found, "cluster.id", clusterId);
        require(root, found, "node.id", nodeId);
    }

    private static void require(Path root, Properties found, String key, String expected) throws StartException {
        String actual = found.getProperty(key, "");
        if (!actual.equals(expected)) {
            throw rejected(root, "belongs to " + key + " '" + actual + "', not '" + expected + "'");
        }
    }

    private static void write(RedundantFile file, String clusterId, String nodeId) throws IOException {
        Properties properties = new Properties();
        properties.setProperty("format", FORMAT);
        properties.setProperty("cluster.id", clusterId);
        properties.setProperty("node.id", nodeId);
        file.write(properties);
    }

    private static StartException rejected(Path root, String reason) {
        return new StartException(ExitCode.DATA_DIRECTORY, "node.data-dir: " + root + ' ' + reason);
    }

    private static StartException unusable(Path root, IOException reason) {
        return rejected(root, "cannot be used: " + reason);
    }

    private static void closeQuietly(@Nullable FileChannel channel) {
        if (channel != null) {
            try {
                channel.close();
            } catch (IOException e) {
                return; // startup has already failed with a more relevant error
            }
        }
    }

    /** Opens the file that stores this node's membership state. Throws if it cannot be read or written. */
    public MembershipFile membership() throws StartException {
        try {
            if (Files.exists(root.resolve(LOG_CREATED))
                    && MembershipFile.in(root).read().isEmpty()) {
                throw rejected(root, "has lost membership.properties, which identifies it. " + REPLACE_DISK);
            }
            return MembershipFile.open(root, Files.exists(raft()), repairs);
        } catch (IOException e) {
            throw unusable(root, e);
        }
    }

    /** Opens the file that stores the addresses of the cluster's nodes. Writes to it run on {@code writer}. */
    public AddressBookFile addresses(Executor writer) throws StartException {
        try {
            return new AddressBookFile(root, writer, repairs);
        } catch (IOException e) {
            throw unusable(root, e);
        }
    }

    /** Opens the file that stores the directory versions of the members. */
    public KnownVotersFile voters(VoterId self) throws StartException {
        try {
            return new KnownVotersFile(root, self, repairs);
        } catch (IOException e) {
            throw unusable(root, e);
        }
    }

    /** Returns the peer addresses of the cluster that the recovery of this directory has replaced; empty if there was no recovery. */
    public Set<HostPort> predecessors() throws StartException {
        try {
            return new PredecessorsFile(root).read();
        } catch (IOException e) {
            throw unusable(root, e);
        }
    }

    public RefusalStore refusal() {
        return new RefusalFile(root.resolve("start.refused"));
    }

    /** Returns the record of repairs to the files outside {@link #raft}. */
    public StorageRepairRecorder repairs() {
        return repairs;
    }

    /** Records that {@link #raft} exists, so that the node does not start without it. */
    public void markLogCreated() throws IOException {
        if (Files.notExists(root.resolve(LOG_CREATED))) {
            Files.createFile(root.resolve(LOG_CREATED));
            DurableFiles.fsync(root);
        }
    }

    /** Returns the directory of the saved mirrors of remote clusters, which exists only if there are any. */
    public Path mirrors() {
        return mirrorsIn(root);
    }

    static Path mirrorsIn(Path root) {
        return root.resolve("mirrors");
    }

    /** Returns the directory of the Raft log and the snapshots. */
    public Path raft() {
        return root.resolve("raft");
    }

    @Override
    public void close() throws IOException {
        lockChannel.close();
    }
}
