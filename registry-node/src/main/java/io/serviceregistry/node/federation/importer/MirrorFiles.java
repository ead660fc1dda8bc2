package io.serviceregistry.node.federation.importer;

import io.serviceregistry.internal.file.StagedFile;
import io.serviceregistry.node.mirror.MirrorCheckpoint;
import io.serviceregistry.node.mirror.MirrorContent;
import io.serviceregistry.node.mirror.MirrorImportException;
import io.serviceregistry.node.mirror.MirrorQuota;
import io.serviceregistry.node.mirror.NamespaceMirror;
import io.serviceregistry.node.time.Clock;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves each mirror in a file, so that a node that restarts during a partition still has it. Called on the thread of the links. All I/O
 * runs on another thread, in the order of the calls, and a failure affects only the file.
 *
 * <p>A restarting node replays its log, and so passes through former configurations. Each file therefore records a log index at which its
 * mirror was configured, and only a configuration from a later index can delete it.
 */
public final class MirrorFiles {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorFiles.class);

    /** Delay from a change to the write, which is the minimum interval of the writes that changes cause. */
    private static final Duration CHANGE_DELAY = Duration.ofSeconds(30);

    /** Delay from a snapshot to the write. It is short, because a snapshot is the first content or may have removed services. */
    private static final Duration SNAPSHOT_DELAY = Duration.ofMillis(500);

    /** Disk space that a write leaves free, because the Raft log is on the same disk. */
    private static final long MIN_FREE_BYTES = 64 << 20;

    private final Path directory;
    private final ScheduledExecutorService thread;
    private final Clock clock;

    // Confined to the thread of the files.
    private final Map<Path, Slot> slots = new HashMap<>();
    private long logIndex;

    /** Creates the store. {@code thread} is a single thread that may block. */
    public MirrorFiles(Path directory, ScheduledExecutorService thread, Clock clock) {
        this.directory = directory;
        this.thread = thread;
        this.clock = clock;
    }

    Slot slot(NamespaceMirror mirror, Supplier<Optional<MirrorCheckpoint>> content) {
        return new Slot(mirror, content);
    }

    /** Deletes the files of all other mirrors than the given ones, which are those of the state at an index of the local log. */
    void retainOnly(List<NamespaceMirror> mirrors, long atLogIndex) {
        Set<Path> wanted = mirrors.stream().map(this::pathOf).collect(Collectors.toSet());
        schedule(Duration.ZERO, () -> {
            logIndex = atLogIndex;
            slots.keySet().retainAll(wanted);
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    if (!wanted.contains(file) && savedLogIndex(file) <= atLogIndex) {
                        Files.delete(file);
                    }
                }
                if (wanted.isEmpty()) {
                    directory.toFile().delete(); // only if it is empty; the next start then needs no thread
                }
            } catch (NoSuchFileException e) {
                return; // no mirror has been saved yet
            } catch (IOException | UncheckedIOException e) {
                LOG.warn("Failed to delete the files of removed mirrors in {}: {}", directory, e.toString());
            }
        });
    }

    /** Saves every mirror for the last time, and then completes the future. */
    void flush(CompletableFuture<Void> done) {
        schedule(Duration.ZERO, () -> {
            slots.values().forEach(Slot::save);
            slots.clear();
            done.complete(null);
        });
    }

    /** The file of one mirror. */
    final class Slot {
        private final NamespaceMirror mirror;
        private final Supplier<Optional<MirrorCheckpoint>> content;
        private final Path file;
        private final AtomicBoolean changeScheduled = new AtomicBoolean();
        private final AtomicBoolean snapshotScheduled = new AtomicBoolean();

        // Confined to the thread of the links.
        private long seenSnapshots;
        private @Nullable MirrorContent seenContent;

        // Confined to the thread of the files.
        private long loadedLogIndex;
        private boolean failing;

        private Slot(NamespaceMirror mirror, Supplier<Optional<MirrorCheckpoint>> content) {
            this.mirror = mirror;
            this.content = content;
            this.file = pathOf(mirror);
        }

        /** Reads the file, and passes its content to the consumer, or empty if there is no usable file. */
        void load(MirrorQuota.Share quota, Consumer<Optional<MirrorCheckpoint>> onLoaded) {
            schedule(Duration.ZERO, () -> {
                slots.put(file, this);
                Optional<MirrorCheckpoint> saved = Optional.empty();
                try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
                    saved = Optional.of(MirrorFileCodec.read(in, mirror.namespace(), quota, clock.monotonicNanos()));
                    loadedLogIndex = savedLogIndex(file);
                } catch (NoSuchFileException e) {
                    LOG.debug("{} does not exist", file);
                } catch (IOException | RuntimeException e) {
                    quota.shrinkTo(MirrorContent.EMPTY);
                    LOG.warn(
                            "Ignoring the mirror file {}, which is damaged or too large: {}. The mirror is unavailable"
                                    + " until its remote responds",
                            file,
                            e instanceof MirrorImportException ? e.getMessage() : e.toString());
                }
                onLoaded.accept(saved);
            });
        }

        /** Schedules a write if the instances have changed. {@code snapshots} is the number of snapshots that the mirror has received. */
        @SuppressWarnings("ReferenceEquality") // the content is immutable, and too large to compare
        void saveLater(long snapshots) {
            MirrorContent now = content.get().map(MirrorCheckpoint::content).orElse(null);
            if (snapshots != seenSnapshots) {
                saveSoon();
            } else if (now != seenContent) {
                saveAfter(CHANGE_DELAY, changeScheduled);
            }
            seenSnapshots = snapshots;
            seenContent = now;
        }

        /** Schedules a write as after a snapshot. */
        void saveSoon() {
            saveAfter(SNAPSHOT_DELAY, snapshotScheduled);
        }

        private void saveAfter(Duration delay, AtomicBoolean scheduled) {
            if (scheduled.compareAndSet(false, true)) {
                schedule(delay, () -> {
                    scheduled.set(false);
                    save();
                });
            }
        }

        private void save() {
            MirrorCheckpoint now = content.get().orElse(null);
            if (now == null || !equals(slots.get(file))) {
                return;
            }
            try {
                write(now);
                failing = false;
            } catch (IOException | RuntimeException e) {
                if (!failing) {
                    LOG.warn("Failed to save the mirror file {}: {}. The mirror is still served", file, e.toString());
                }
                failing = true;
                saveAfter(CHANGE_DELAY, changeScheduled);
            }
        }

        private void write(MirrorCheckpoint now) throws IOException {
            Files.createDirectories(directory);
            if (directory.toFile().getUsableSpace() < now.content().bytes() + MIN_FREE_BYTES) {
                throw new IOException("the disk is nearly full");
            }
            try (StagedFile staged = StagedFile.createNamed(file, file.getFileName() + ".tmp")) {
                staged.write(channel -> {
                    OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), 64 << 10);
                    MirrorFileCodec.write(out, now, Math.max(logIndex, loadedLogIndex), clock.monotonicNanos());
                    out.flush();
                });
                staged.commit();
            }
        }
    }

    /** Uses a digest of the namespace, which may be too long for a file name or differ from another one only in case. */
    private Path pathOf(NamespaceMirror mirror) {
        return directory.resolve(mirror.remoteName()
                + '.'
                + MirrorFileCodec.digest(mirror.namespace()).substring(0, 32));
    }

    /** Returns the log index that a file records, or 0 if it cannot be read. */
    private static long savedLogIndex(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return MirrorFileCodec.readLogIndex(in);
        } catch (IOException e) {
            return 0;
        }
    }

    private void schedule(Duration delay, Runnable task) {
        try {
            var unused = thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("Skipped a mirror file operation, because the node has stopped");
        }
    }
}
