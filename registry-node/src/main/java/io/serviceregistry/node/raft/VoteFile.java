package io.serviceregistry.node.raft;

import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.storage.RedundantFile;
import io.serviceregistry.node.storage.Repairs;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Writes term and vote in Ratis' place, so that they survive a loss of power and a failure to write them ends the node.
 *
 * <p><b>Why Ratis' own way is not enough.</b> It does not force the directory after the rename, so that a loss of power right after a
 * vote can forget it. When it fails to write, it keeps the new term and vote in memory, goes on, and may even put a file that was cut
 * off in place of the old one. A node that votes twice in one term can help two leaders into it.
 *
 * <p><b>Why this is enough.</b> Ratis persists before it answers a vote or a leader of a new term, and before it asks for votes
 * itself, always through {@link RaftStorage#getMetadataFile()}. {@link #persist} returns only when
 * file and name are on the disk; when that fails it does not return to Ratis before the fault handler has ended the
 * process, and the old file is still there. What is there never goes back to an earlier term, nor to another vote in the same one.
 *
 * <p>As every candidacy passes here, a vote of this node for itself also waits for what {@link TermOrderGuard} says.
 *
 * <p>The file has a checksum and a second copy ({@link RedundantFile}). Ratis and older releases can still read it.
 */
final class VoteFile implements RaftStorageMetadataFile {
    private static final String NAME = "raft-meta";
    private static final RaftPeerId NOBODY = RaftStorageMetadata.getDefault().getVotedFor();

    private final Path file;
    private final RaftPeerId self;
    private final BooleanSupplier beforeOwnVote;
    private final FaultHandler faults;
    private final AtomicLong begun = new AtomicLong();
    private final AtomicLong written = new AtomicLong();
    private RaftStorageMetadata onDisk;
    private volatile long stoodFor = -1;

    private VoteFile(
            Path file,
            RaftStorageMetadata onDisk,
            RaftPeerId self,
            BooleanSupplier beforeOwnVote,
            FaultHandler faults) {
        this.file = file;
        this.self = self;
        this.beforeOwnVote = beforeOwnVote;
        this.onDisk = onDisk;
        this.faults = faults;
    }

    /**
     * Takes the place of Ratis' own file in a storage, before anything was written to it.
     *
     * @param self this node
     * @param beforeOwnVote called before each vote for itself is written; false when it is a candidate no more
     * @throws IOException when what is there cannot be read or made durable
     * @throws IllegalStateException when this version of Ratis is built in another way
     */
    static VoteFile install(RaftStorage storage, RaftPeerId self, BooleanSupplier beforeOwnVote, FaultHandler faults)
            throws IOException {
        Path file = storage.getStorageDir().getCurrentDir().toPath().resolve(NAME);
        RaftStorageMetadata found = storage.getMetadataFile().getMetadata();
        VoteFile votes = new VoteFile(file, found, self, beforeOwnVote, faults);
        // What the last run wrote may have been read from memory only.
        votes.write(found);
        votes.replaceThatOf(storage);
        if (storage.getMetadataFile() != votes) {
            throw new IllegalStateException("this version of Ratis does not use our file of term and vote");
        }
        return votes;
    }

    /** Ratis has no setter: its storage keeps the file in a reference, behind one private field each. */
    @SuppressWarnings("unchecked")
    private void replaceThatOf(RaftStorage storage) {
        try {
            Object holder = field(storage, "metaFile");
            ((AtomicReference<Object>) field(holder, "ref")).set(this);
        } catch (ReflectiveOperationException | ClassCastException e) {
            throw new IllegalStateException("this version of Ratis keeps its file of term and vote elsewhere", e);
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    @Override
    public synchronized RaftStorageMetadata getMetadata() {
        return onDisk;
    }

    @Override
    public void persist(RaftStorageMetadata metadata) throws IOException {
        // Without this object's lock, which votes for others need meanwhile.
        if (self.equals(metadata.getVotedFor()) && beforeOwnVote.getAsBoolean()) {
            stoodFor = metadata.getTerm();
        }
        writeIfLater(metadata);
    }

    private synchronized void writeIfLater(RaftStorageMetadata metadata) throws IOException {
        if (!isLater(metadata)) {
            return;
        }
        begun.incrementAndGet();
        try {
            writeThoughInterrupted(metadata);
        } catch (IOException | RuntimeException e) {
            faults.onFault(FaultKind.DISK_FAILED, "term and vote cannot be written to " + file, e);
            throw e;
        }
        onDisk = metadata;
        written.incrementAndGet();
    }

    /**
     * A candidate that has waited brings its vote when the node may have voted for another since, in a later term. That one stands:
     * a node that forgot it could vote twice, and would count as damaged at its next start.
     */
    private boolean isLater(RaftStorageMetadata metadata) {
        return metadata.getTerm() > onDisk.getTerm()
                || (metadata.getTerm() == onDisk.getTerm()
                        && onDisk.getVotedFor().equals(NOBODY)
                        && !metadata.equals(onDisk));
    }

    /** A thread of Ratis that is to end is interrupted, which closes what it writes to. That is not the disk's failure. */
    private void writeThoughInterrupted(RaftStorageMetadata metadata) throws IOException {
        boolean interrupted = false;
        try {
            while (!isWritten(metadata)) {
                interrupted |= Thread.interrupted();
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private boolean isWritten(RaftStorageMetadata metadata) throws IOException {
        try {
            write(metadata);
            return true;
        } catch (ClosedByInterruptException e) {
            return false;
        }
    }

    private void write(RaftStorageMetadata metadata) throws IOException {
        write(
                file.resolveSibling(""),
                metadata.getTerm(),
                metadata.getVotedFor().toString());
    }

    /** Writes term and vote into Ratis' directory {@code current}. On return they survive a power cut. */
    static void write(Path current, long term, String votedFor) throws IOException {
        Properties properties = new Properties();
        properties.setProperty("term", Long.toString(term));
        properties.setProperty("votedFor", votedFor);
        stored(current).write(properties);
    }

    /** Repairs the file of a Raft group from its copy if necessary. Returns the term, or 0 if there is no file yet. */
    static long recoverTerm(Path group, Repairs repairs) throws IOException {
        Optional<Properties> found = stored(group.resolve("current")).recover(repairs);
        try {
            return found.isEmpty() ? 0 : Long.parseLong(found.get().getProperty("term"));
        } catch (NumberFormatException e) {
            throw new DamagedLogException(group.resolve("current").resolve(NAME) + " has no term", e);
        }
    }

    /** Every release writes the file at each start, so its format tells whether an older release ran last. */
    static boolean isOfOlderRelease(Path group) throws IOException {
        return stored(group.resolve("current")).hasOlderFormat();
    }

    private static RedundantFile stored(Path current) {
        return new RedundantFile(current.resolve(NAME), "The node's Raft term and vote. Do not edit.");
    }

    /** The term in which this node voted for itself last, as a candidate, since the start; -1 when it did not. */
    long stoodFor() {
        return stoodFor;
    }

    /** How often term and vote were to be written since the start. */
    long begun() {
        return begun.get();
    }

    /** How often they have been, durably. */
    long written() {
        return written.get();
    }
}
