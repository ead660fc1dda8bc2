package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the resets of a mirror, and determines how far back its Eureka deltas must reach. Thread-safe.
 *
 * <p>A delta must contain the changes that arrived in the last three minutes. After a partition, these are much older by the registry time
 * of the remote. A client that missed one would not notice if the number of instances is unchanged. The tracker therefore records which
 * registry time the mirror had reached at recent reads. Until it has a record that is old enough, a delta contains all instances.
 */
final class EurekaMirrorTracker implements ChangeSubscriber {
    private static final AtomicLong GENERATIONS = new AtomicLong();
    private static final long RETENTION_NANOS = TimeUnit.MILLISECONDS.toNanos(EurekaQuery.DELTA_RETENTION_MILLIS);
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(EurekaQuery.DELTA_STEP_MILLIS);

    private record Sample(long atNanos, long registryMillis) {}

    private final Clock clock;
    private final Deque<Sample> recent = new ArrayDeque<>();
    private long generation = GENERATIONS.incrementAndGet();
    private long sinceMillis;

    EurekaMirrorTracker(Clock clock) {
        this.clock = clock;
    }

    /** Returns the {@linkplain EurekaRegion#generation generation} of the mirror. Call it before reading the view that it will describe. */
    synchronized long generation() {
        return generation;
    }

    /** Records the registry time of a view, and returns the time that the mirror had reached three minutes ago, or 0 if that is unknown. */
    synchronized long sinceMillis(long viewGeneration, long registryMillis) {
        if (viewGeneration != generation) {
            return 0;
        }
        long nowNanos = clock.monotonicNanos();
        while (!recent.isEmpty() && nowNanos - recent.getFirst().atNanos() >= RETENTION_NANOS) {
            sinceMillis = recent.removeFirst().registryMillis();
        }
        if (recent.isEmpty() || nowNanos - recent.getLast().atNanos() >= STEP_NANOS) {
            recent.add(new Sample(nowNanos, registryMillis));
        }
        return sinceMillis;
    }

    @Override
    public boolean accepts(ChangeSet changes) {
        return false;
    }

    @Override
    public void onChanges(List<ChangeSet> changes, CatalogView view) {}

    @Override
    public synchronized void onReset(CatalogView view) {
        generation = GENERATIONS.incrementAndGet();
        recent.clear();
        sinceMillis = 0;
    }
}
