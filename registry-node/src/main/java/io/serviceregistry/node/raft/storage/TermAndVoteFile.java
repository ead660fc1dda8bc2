package io.serviceregistry.node.raft.storage;

import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.raft.reflect.RatisInternals;
import io.serviceregistry.node.storage.file.RedundantFile;
import io.serviceregistry.node.storage.file.SingleSectorFile;
import io.serviceregistry.node.storage.file.StorageRepairRecorder;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.util.Daemon;
import org.apache.ratis.util.Timestamp;

/**
 * Persists the Raft term and vote in place of Ratis' own class, so that they survive a power loss and a failed write stops the node.
 *
 * <p><b>Why it is needed.</b> Ratis does not fsync the directory after the rename, so a power loss right after a vote can lose the vote. If
 * a write fails, Ratis continues with the new term and vote in memory, and may even replace the old file with a truncated one. A node that
 * votes twice in one term can cause two leaders.
 *
 * <p><b>Why it is sufficient.</b> Ratis persists before it replies to a vote request or to the leader of a new term, and before it requests
 * votes, always through {@link RaftStorage#getMetadataFile()}. {@link #persist} returns only when both copies of the file are on
 * disk. On failure, the fault handler halts the process before control returns to Ratis. The stored term never
 * decreases, and the vote never changes within a term.
 *
 * <p>Because every candidacy passes through this class, it also makes a vote for this node wait for the {@code AppendVoteOrderGuard}.
 *
 * <p>The file has a checksum and a second copy ({@link RedundantFile}). Ratis and older releases can still read it. A vote
 * takes the time of one fsync ({@link SingleSectorFile}), because an election round waits for it.
 */
public final class TermAndVoteFile implements RaftStorageMetadataFile {
    private static final String NAME = "raft-meta";

    private static final RaftPeerId NO_VOTE = RaftStorageMetadata.getDefault().getVotedFor();

    private final Path file;
    private final SingleSectorFile copies;
    private final RaftPeerId self;
    private final BooleanSupplier beforeOwnVote;
    private final FaultHandler faults;
    private final AtomicLong writesStarted = new AtomicLong();
    private final AtomicLong writesCompleted = new AtomicLong();
    private RaftStorageMetadata onDisk;
    private volatile long lastCandidateTerm = -1;
    private volatile WriteListener listener = (term, duration) -> {};

    /** Is notified of each write of the term and vote, before Ratis continues. Must not block. */
    public interface WriteListener {
        void onWritten(long term, Duration duration);
    }

    private TermAndVoteFile(
            Path file,
            RaftStorageMetadata onDisk,
            RaftPeerId self,
            BooleanSupplier beforeOwnVote,
            FaultHandler faults) {
        this.file = file;
        this.copies = stored(file.resolveSibling(""))
                .inOneSector(task -> Daemon.newBuilder()
                        .setName(self + "-vote-copy")
                        .setRunnable(task)
                        .build()
                        .start());
        this.self = self;
        this.beforeOwnVote = beforeOwnVote;
        this.onDisk = onDisk;
        this.faults = faults;
    }

    /**
     * Replaces the metadata file of a Ratis storage. Must be called before Ratis writes to it.
     *
     * @param self the id of this node
     * @param beforeOwnVote called before each vote for this node is written; returns false if it is no longer a candidate
     * @throws IOException if the existing file cannot be read or made durable
     * @throws IllegalStateException if the internals of this Ratis version differ
     */
    public static TermAndVoteFile install(
            RaftStorage storage, RaftPeerId self, BooleanSupplier beforeOwnVote, FaultHandler faults)
            throws IOException {
        Path file = storage.getStorageDir().getCurrentDir().toPath().resolve(NAME);
        RaftStorageMetadata found = storage.getMetadataFile().getMetadata();
        TermAndVoteFile votes = new TermAndVoteFile(file, found, self, beforeOwnVote, faults);
        // Rewrite the file, because the last run's write may exist only in the page cache.
        votes.write(found);
        RatisInternals.resolve().replaceMetadataFile(storage, votes);
        if (storage.getMetadataFile() != votes) {
            throw new IllegalStateException("unsupported Ratis version: the term and vote file was not replaced");
        }
        return votes;
    }

    public void setListener(WriteListener listener) {
        this.listener = listener;
    }

    @Override
    public synchronized RaftStorageMetadata getMetadata() {
        return onDisk;
    }

    @Override
    public void persist(RaftStorageMetadata metadata) throws IOException {
        // Waits without this object's lock, which concurrent votes for other nodes need.
        if (self.equals(metadata.getVotedFor()) && beforeOwnVote.getAsBoolean()) {
            lastCandidateTerm = metadata.getTerm();
        }
        writeIfLater(metadata);
    }

    private synchronized void writeIfLater(RaftStorageMetadata metadata) throws IOException {
        if (!isLater(metadata)) {
            return;
        }
        writesStarted.incrementAndGet();
        Timestamp start = Timestamp.currentTime();
        try {
            writeUninterruptibly(metadata);
        } catch (IOException | RuntimeException e) {
            faults.onFault(FaultKind.DISK_FAILED, "term and vote cannot be written to " + file, e);
            throw e;
        }
        onDisk = metadata;
        writesCompleted.incrementAndGet();
        listener.onWritten(metadata.getTerm(), Duration.ofMillis(start.elapsedTimeMs()));
    }

    /**
     * Returns whether the metadata is newer than the stored one. While a candidate waited, the node may have voted for another node in a
     * later term. That vote must remain: otherwise the node could vote twice, and would be considered damaged at its next start.
     */
    private boolean isLater(RaftStorageMetadata metadata) {
        return metadata.getTerm() > onDisk.getTerm()
                || (metadata.getTerm() == onDisk.getTerm()
                        && onDisk.getVotedFor().equals(NO_VOTE)
                        && !metadata.equals(onDisk));
    }

    /** Writes the metadata, and retries if Ratis interrupts the thread to stop it: that closes the channel, but is no disk failure. */
    private void writeUninterruptibly(RaftStorageMetadata metadata) throws IOException {
        boolean interrupted = false;
        try {
            while (!tryWrite(metadata)) {
                interrupted |= Thread.interrupted();
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private boolean tryWrite(RaftStorageMetadata metadata) throws IOException {
        try {
            write(metadata);
            return true;
        } catch (ClosedByInterruptException e) {
            return false;
        }
    }

    private void write(RaftStorageMetadata metadata) throws IOException {
        copies.write(properties(metadata.getTerm(), metadata.getVotedFor().toString()));
    }

    /** Writes and fsyncs the term and vote in Ratis' {@code current} directory. */
    public static void write(Path current, long term, String votedFor) throws IOException {
        stored(current).write(properties(term, votedFor));
    }

    private static Properties properties(long term, String votedFor) {
        Properties properties = new Properties();
        properties.setProperty("term", Long.toString(term));
        properties.setProperty("votedFor", votedFor);
        return properties;
    }

    /** Repairs the file of a Raft group from its copy if necessary. Returns the term, or 0 if there is no file yet. */
    static long recoverTerm(Path group, StorageRepairRecorder repairs) throws IOException {
        Optional<Properties> found = stored(group.resolve("current")).recover(repairs);
        try {
            return found.isEmpty() ? 0 : Long.parseLong(found.get().getProperty("term"));
        } catch (NumberFormatException e) {
            throw new DamagedLogException(group.resolve("current").resolve(NAME) + " has no term", e);
        }
    }

    /** Returns whether an older release ran last. Every release rewrites the file at startup, so its format shows this. */
    static boolean isOfOlderRelease(Path group) throws IOException {
        return stored(group.resolve("current")).hasOlderFormat();
    }

    private static RedundantFile stored(Path current) {
        return new RedundantFile(current.resolve(NAME), "The node's Raft term and vote. Do not edit.");
    }

    /** Returns the last term since startup in which this node voted for itself as a candidate, or -1 if there is none. */
    public long lastCandidateTerm() {
        return lastCandidateTerm;
    }

    /** Returns the number of writes of term and vote that have started since startup. */
    public long writesStarted() {
        return writesStarted.get();
    }

    /** Returns the number of writes of term and vote that have been fsynced since startup. */
    public long writesCompleted() {
        return writesCompleted.get();
    }
}
