package io.serviceregistry.node.backup;

import io.serviceregistry.node.backup.BackupFileNaming.Entry;
import io.serviceregistry.node.codec.CorruptSnapshotException;
import io.serviceregistry.node.codec.file.BackupFile;
import io.serviceregistry.node.codec.file.BackupMetadata;
import io.serviceregistry.node.config.section.BackupConfig;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a backup whenever the last good one is older than the interval. After a restart, the newest intact file counts as the last good
 * one, so restarts neither delay nor multiply backups.
 *
 * <p>{@link #run} and {@link #backUpBefore} are called by one thread, which they may block for as long as the directory does. The metrics are thread-safe.
 */
public final class BackupScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);
    private static final Duration RETRY_WITHOUT_STATE = Duration.ofSeconds(1);
    private static final Duration RETRY_AFTER_FAILURE = Duration.ofMinutes(1);

    /** Supplies the registry state to back up. */
    public interface Source {
        /** Returns a view that contains every acknowledged write, or empty if no majority confirms one. May block for a few seconds. */
        Optional<CatalogView> currentView();

        /** Returns false while this node's state diverges from the majority. */
        boolean isTrusted();

        /** Returns the backup header fields that identify this node, with the given wall-clock time. */
        BackupMetadata origin(long wallMillis);
    }

    private final BackupConfig config;
    private final BackupDirectory directory;
    private final Source source;
    private final Clock clock;
    private final LongAdder failures = new LongAdder();
    private volatile @Nullable Long lastGoodNanos;
    private boolean scanned;
    private int reportedSurplus;

    public BackupScheduler(BackupConfig config, BackupDirectory directory, Source source, Clock clock) {
        this.config = config;
        this.directory = directory;
        this.source = source;
        this.clock = clock;
    }

    /** Takes a backup if one is due, and returns the delay until the next call. Logs and counts failures; never throws. */
    public Duration run() {
        try {
            if (!scanned) {
                findLastGood();
                scanned = true;
            }
            if (untilDue().isZero() && !backUp()) {
                return RETRY_WITHOUT_STATE;
            }
            return untilDue();
        } catch (IOException | RuntimeException e) {
            if (!Thread.currentThread().isInterrupted()) { // an interrupt means that the node is stopping
                failures.increment();
                LOG.warn("Scheduled backup to {} failed: {}", directory.path(), e.toString());
            }
            return Collections.min(List.of(config.interval(), RETRY_AFTER_FAILURE));
        }
    }

    /**
     * Replaces the backup from before an upgrade, unless the cluster has already reached the given feature level.
     *
     * @throws UncheckedIOException if the backup fails, which is also logged and counted
     */
    public void backUpBefore(int level) {
        try {
            CatalogView view =
                    source.currentView().orElseThrow(() -> new IOException("no majority confirms the state"));
            if (view.image().featureLevel() < level) {
                Path file = directory.write(
                        directory.series().beforeUpgradeName(),
                        view,
                        source.origin(clock.wallMillis()),
                        source::isTrusted);
                LOG.info("Wrote and verified backup {} before the feature level rises to {}", file, level);
            }
        } catch (IOException e) {
            failures.increment();
            LOG.warn(
                    "The upgrade is not finalized, because the backup to {} failed: {}",
                    directory.path(),
                    e.toString());
            throw new UncheckedIOException("the backup to " + directory.path() + " failed: " + e, e);
        }
    }

    /** Returns the age of the last good backup in seconds; infinite if there is none. */
    public double ageSeconds() {
        Long last = lastGoodNanos;
        return last == null ? Double.POSITIVE_INFINITY : (clock.monotonicNanos() - last) / 1e9;
    }

    /** Returns the number of failed attempts to write a backup or to delete an old one. */
    public long failures() {
        return failures.sum();
    }

    private Duration untilDue() {
        Long last = lastGoodNanos;
        Duration left = last == null ? Duration.ZERO : config.interval().minusNanos(clock.monotonicNanos() - last);
        return left.isNegative() ? Duration.ZERO : left;
    }

    private void findLastGood() throws IOException {
        for (Entry entry : directory.list()) {
            Duration age = Duration.between(entry.takenAt(), Instant.ofEpochMilli(clock.wallMillis()));
            // A backup dated in the future, written while the clock was wrong, must not postpone new backups.
            if (!age.isNegative() && isIntact(entry)) {
                lastGoodNanos = clock.monotonicNanos() - age.toNanos();
                return;
            }
        }
    }

    private boolean isIntact(Entry entry) {
        try {
            BackupFile.verify(directory.fileOf(entry));
            return true;
        } catch (IOException | CorruptSnapshotException e) {
            LOG.warn("Ignoring a backup that cannot be verified: {}", e.toString());
            return false;
        }
    }

    /** Writes a backup and deletes expired ones. Returns false if the node's state has diverged or is not confirmed by a majority. */
    private boolean backUp() throws IOException {
        long startNanos = clock.monotonicNanos();
        long wallMillis = clock.wallMillis();
        Optional<CatalogView> view = source.isTrusted() ? source.currentView() : Optional.empty();
        if (view.isEmpty()) {
            return false;
        }
        StateImage image = view.get().image();
        String name =
                directory.series().fileName(Instant.ofEpochMilli(wallMillis), image.logIndex(), image.instances());
        Path file = directory.write(name, view.get(), source.origin(wallMillis), source::isTrusted);
        lastGoodNanos = startNanos;
        LOG.info("Wrote and verified backup {}", file);
        deleteExpired();
        deleteOverLimit(name);
        return true;
    }

    private void deleteOverLimit(String newest) throws IOException {
        for (Entry entry : BackupRetention.leastUsefulFirst(directory.list())) {
            if (!directory.isOverLimit()) {
                return;
            }
            if (entry.fileName().equals(newest)) {
                continue;
            }
            Files.deleteIfExists(directory.fileOf(entry));
            LOG.info(
                    "Deleted backup {}, because the directory exceeds its share of the disk. To retain more, set backup.dir",
                    directory.fileOf(entry));
        }
    }

    private void deleteExpired() throws IOException {
        List<Entry> series = directory.list();
        List<Entry> expired = BackupRetention.expired(series, config.keep());
        for (Entry entry : expired) {
            Files.deleteIfExists(directory.fileOf(entry));
        }
        int surplus = series.size() - expired.size() - config.keep();
        if (surplus > Math.max(0, reportedSurplus)) {
            LOG.warn(
                    "Retaining {} backups beyond backup.keep in {}: later ones have fewer than half as many instances, or an"
                            + " earlier log index. If no data was lost, delete the old files",
                    surplus,
                    directory.path());
        }
        reportedSurplus = surplus;
    }
}
