package io.serviceregistry.client.internal.view;

import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes a view to its cache file: the first change immediately, and then the latest state at most once per second. A slow or full disk
 * affects only the file, not the application. A failed write is repeated, or the next process would start with outdated instances.
 *
 * <p>Confined to the scheduler's thread. Files are written on a separate executor.
 */
final class ViewCacheWriter {

    private static final ClientLog log = ClientLog.of(ViewCacheWriter.class);

    static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ViewCacheFile file;
    private final SerialScheduler scheduler;
    private final Executor writer;
    private @Nullable CachedServiceViewFile latest;
    private volatile boolean unsaved; // also set by a failed write
    private volatile boolean closed;
    // chained, so that writes never overlap
    private CompletableFuture<Void> writes = CompletableFuture.completedFuture(null);
    private boolean busy; // true during the interval after the start of a write
    private volatile boolean failing;

    ViewCacheWriter(ViewCacheFile file, SerialScheduler scheduler, Executor writer) {
        this.file = file;
        this.scheduler = scheduler;
        this.writer = writer;
    }

    /** Schedules a write of the view. A newer view replaces it if the write has not started yet. */
    void save(CachedServiceViewFile view) {
        latest = view;
        unsaved = true;
        if (!busy) {
            busy = true;
            scheduler.schedule(MIN_INTERVAL_NANOS, this::afterPause);
            write();
        }
    }

    /** Writes the latest view if it is not saved yet, and stops the retries. The future completes when all writes have finished. */
    CompletableFuture<Void> close() {
        closed = true;
        write();
        return writes;
    }

    private void afterPause() {
        busy = false;
        saveIfNeeded();
    }

    private void saveIfNeeded() {
        if (unsaved && !closed && latest != null) {
            save(latest);
        }
    }

    private void write() {
        CachedServiceViewFile view = latest;
        if (unsaved && view != null) {
            unsaved = false;
            // Ignore a failure of the previous write, so that a rejected task loses only that one write.
            writes = writes.exceptionally(lost -> null).thenRunAsync(() -> write(view), writer);
        }
    }

    private void write(CachedServiceViewFile view) {
        try {
            file.save(view);
            failing = false;
        } catch (IOException | RuntimeException e) {
            if (!failing) {
                log.warn("Failed to write a view cache file: {}", e.toString()); // logged once, not every second
            }
            failing = true;
            unsaved = true;
            scheduler.execute(this::saveIfNeeded);
        }
    }
}
