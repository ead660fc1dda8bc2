package io.serviceregistry.node.raft;

import io.serviceregistry.node.codec.file.SnapshotFile;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.raft.storage.SnapshotDirectory;
import io.serviceregistry.node.raft.storage.SnapshotInstaller;
import io.serviceregistry.node.replication.StateVerifier;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots without blocking the apply thread, which only captures an immutable image in constant time. Another thread writes the
 * file. A snapshot is due at a configured threshold, or sooner if the {@link EarlySnapshotPolicy} allows it.
 *
 * <p>Snapshots are taken of a state that has passed the consistency check ({@link SnapshotAwaitingVerification}). Ratis is notified only once a
 * snapshot is durable, and then purges the log up to it. At most one snapshot is written at a time.
 */
final class BackgroundSnapshots {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundSnapshots.class);

    /**
     * Minimum time between verifications of a snapshot that is being sent. Ratis requests the file list once per chunk, and reading the
     * whole file each time would cost more than sending it.
     */
    private static final Duration VERIFY_INTERVAL = Duration.ofSeconds(10);

    /** Minimum number of new entries that justifies a snapshot at shutdown. Fewer are replayed quickly at the next start. */
    static final int MIN_ENTRIES_AT_STOP = 2_000;

    /** Ratio of pause to write time for snapshots that only the command count triggers. Limits how busy they keep the writer. */
    static final int PAUSE_PER_WRITE_TIME = 20;

    /**
     * Minimum pause before a snapshot that only the command count triggers. Also counts from startup, so that log replay does not compete
     * with writing a state that is already outdated.
     */
    static final Duration MIN_PAUSE = Duration.ofSeconds(5);

    private final RaftSettings settings;
    private final Clock clock;
    private final Executor writer;
    private final FaultHandler faults;
    private final Runnable onDurable;
    private final SnapshotAwaitingVerification candidate;
    private final EarlySnapshotPolicy early;
    private @Nullable SnapshotDirectory directory;
    private @Nullable SnapshotInstaller install;
    private final AtomicLong entriesSince = new AtomicLong(); // written only by the apply thread
    private long commandsSince;
    private long bytesSince;
    private long takenAtNanos;
    private @Nullable Path lastVerified;
    private long verifiedAtNanos;
    private volatile boolean writing;
    private volatile boolean stopped;
    private volatile @Nullable CompletableFuture<Void> shutdownSnapshot;
    private volatile boolean suspended;
    private volatile int suspensions;

    private final AtomicLong durableTimeMillis = new AtomicLong();

    private volatile long lastWriteNanos;
    private volatile long lastWrittenIndex = -1;

    /** Log index of the newest durable snapshot. Never decreases, because Ratis closes a member whose snapshot index does. */
    private final AtomicLong durableIndex = new AtomicLong(-1);

    /**
     * @param writer runs one task at a time, off the apply thread
     * @param onDurable called on the writer thread when a snapshot is durable
     */
    BackgroundSnapshots(
            RaftSettings settings,
            StateVerifier judge,
            Clock clock,
            Executor writer,
            FaultHandler faults,
            Runnable onDurable) {
        this.settings = settings;
        this.candidate = new SnapshotAwaitingVerification(judge);
        this.early = new EarlySnapshotPolicy(settings.snapshotCommands(), clock.monotonicNanos());
        this.clock = clock;
        this.writer = writer;
        this.faults = faults;
        this.onDurable = onDurable;
    }

    /** Sets the directory for this node's snapshots, and the installer of snapshots received from the leader. */
    void start(SnapshotDirectory snapshotDir, SnapshotInstaller installer) {
        directory = snapshotDir;
        install = installer;
        takenAtNanos = clock.monotonicNanos();
    }

    /**
     * Suspends snapshots because a received snapshot is about to replace the local ones. A write in progress becomes obsolete, and no new
     * one starts until the state is {@linkplain #onRestored restored}.
     */
    synchronized void suspend() {
        suspended = true;
        suspensions++;
    }

    /** Resets the counters and resumes snapshots after the state was restored from a snapshot. */
    void onRestored(TermIndex position, StateImage image, long fileBytes) {
        durableIndex.accumulateAndGet(position.getIndex(), Math::max);
        durableTimeMillis.accumulateAndGet(image.timeMillis(), Math::max);
        candidate.drop();
        entriesSince.set(0);
        commandsSince = 0;
        bytesSince = 0;
        takenAtNanos = clock.monotonicNanos();
        early.onSnapshot(fileBytes, 0, takenAtNanos);
        suspended = false;
    }

    /** Postpones early snapshots, because many committed entries are not applied yet. */
    void onBacklog() {
        early.onBacklog(clock.monotonicNanos());
    }

    /** Counts an applied entry, and starts a snapshot if one is due. Called on the apply thread. */
    void onApplied(StateImage image, int commands, int bytes) {
        entriesSince.setRelease(entriesSince.getPlain() + 1);
        commandsSince += commands;
        bytesSince += bytes;
        // Read before the flag, so that either the flag or the counter reveals a concurrent suspension.
        int suspensionsBefore = suspensions;
        if (writing || suspended) {
            return;
        }
        StateImage next = candidate.next(image, isDue(), clock.monotonicNanos());
        if (next != null) {
            writeAsync(next, suspensionsBefore);
        }
    }

    private boolean isDue() {
        long nowNanos = clock.monotonicNanos();
        long elapsedNanos = nowNanos - takenAtNanos;
        return (shutdownSnapshot != null && entriesSince.getPlain() >= MIN_ENTRIES_AT_STOP)
                || entriesSince.getPlain() >= settings.snapshotEntries()
                || bytesSince >= settings.snapshotLogBytes()
                || (commandsSince >= settings.snapshotCommands()
                        && elapsedNanos >= Math.max(MIN_PAUSE.toNanos(), PAUSE_PER_WRITE_TIME * lastWriteNanos))
                || elapsedNanos >= settings.snapshotInterval().toNanos()
                || early.isDue(entriesSince.getPlain(), commandsSince, bytesSince, nowNanos);
    }

    private void writeAsync(StateImage image, int suspensionsBefore) {
        entriesSince.set(0);
        commandsSince = 0;
        bytesSince = 0;
        takenAtNanos = clock.monotonicNanos();
        writing = true;
        writer.execute(() -> {
            try {
                if (!stopped && suspensions == suspensionsBefore) {
                    write(image);
                }
            } catch (IOException | UncheckedIOException e) {
                onFailure(FaultKind.DISK_FAILED, suspensionsBefore, e);
            } catch (RuntimeException e) {
                onFailure(FaultKind.BROKEN_INVARIANT, suspensionsBefore, e);
            } finally {
                writing = false;
            }
        });
    }

    /** Reports a failed snapshot write as a fatal error, unless a snapshot install or the shutdown explains the failure. */
    private void onFailure(FaultKind kind, int suspensionsBefore, Exception cause) {
        if (suspensions == suspensionsBefore && !stopped) {
            faults.onFault(kind, "a snapshot cannot be written", cause);
        }
    }

    private void write(StateImage image) throws IOException {
        SnapshotDirectory snapshotDir = directory;
        SnapshotInstaller installer = install;
        if (snapshotDir == null || installer == null) {
            throw new IllegalStateException("not started");
        }
        long startCpuNanos = clock.threadCpuNanos();
        long startNanos = clock.monotonicNanos();
        TermIndex position = TermIndex.valueOf(image.scalars().term(), image.logIndex());
        SnapshotFile.write(snapshotDir.file(position), image, settings.clusterId());
        long fileBytes = Files.size(snapshotDir.file(position));
        snapshotDir.onWritten(position);
        // A loaded snapshot is never redundant: after a repair, the log may not reach back to the one before it.
        snapshotDir.deleteIfRedundant(lastWrittenIndex, settings.preservedEntries());
        lastWrittenIndex = position.getIndex();
        snapshotDir.retainNewest(SnapshotDirectory.RETAINED);
        installer.deleteObsolete(position.getIndex());
        durableTimeMillis.accumulateAndGet(image.timeMillis(), Math::max);
        durableIndex.accumulateAndGet(position.getIndex(), Math::max);
        lastWriteNanos = clock.monotonicNanos() - startNanos;
        early.onSnapshot(fileBytes, clock.threadCpuNanos() - startCpuNanos, startNanos);
        LOG.debug("Wrote snapshot {} ({} bytes)", position.getIndex(), fileBytes);
        onDurable.run();
        CompletableFuture<Void> awaited = shutdownSnapshot;
        // otherwise this snapshot was started too early
        if (awaited != null && entriesSince.getAcquire() < MIN_ENTRIES_AT_STOP) {
            awaited.complete(null);
        }
    }

    /**
     * Requests a final snapshot before shutdown, to shorten log replay at the next start. Does nothing if few entries were applied since
     * the last snapshot, or if the last write took longer than {@code time}.
     *
     * @return a future that completes when the snapshot is durable, or immediately if none is taken
     */
    CompletableFuture<Void> beforeStop(Duration time) {
        if (entriesSince.getAcquire() < MIN_ENTRIES_AT_STOP || lastWriteNanos > time.toNanos()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> written = new CompletableFuture<>();
        shutdownSnapshot = written;
        return written;
    }

    /**
     * Verifies in the background a snapshot that is being sent to a follower, and stops the node if the file is damaged. Otherwise the
     * follower would reject it again and again for as long as it is the newest snapshot.
     */
    void onSend(Path file) {
        long nowNanos = clock.monotonicNanos();
        early.onTransfer(nowNanos);
        synchronized (this) {
            if (file.equals(lastVerified) && nowNanos - verifiedAtNanos < VERIFY_INTERVAL.toNanos()) {
                return;
            }
            lastVerified = file;
            verifiedAtNanos = nowNanos;
        }
        writer.execute(() -> {
            try {
                SnapshotFile.verify(file);
            } catch (NoSuchFileException e) {
                if (!suspended && SnapshotDirectory.index(file) == durableIndex.get()) {
                    faults.onDiskFailure("a snapshot that another node needs is missing", e);
                } else {
                    LOG.debug("Skipped verifying {}: a newer snapshot has replaced it", file);
                }
            } catch (IOException | RuntimeException e) {
                faults.onDiskFailure("a snapshot that another node needs is damaged", e);
            }
        });
    }

    /** Returns the log index of the newest durable snapshot, or -1 if there is none. */
    long durableIndex() {
        return durableIndex.get();
    }

    /** Returns the registry time of the newest durable snapshot in milliseconds, or 0 if there is none. */
    long durableTimeMillis() {
        return durableTimeMillis.get();
    }

    /** Returns how long this process took to write and fsync its last snapshot, or 0 if it has written none. */
    long lastWriteNanos() {
        return lastWriteNanos;
    }

    /** Prevents further snapshots from starting. */
    void stop() {
        stopped = true;
    }
}
