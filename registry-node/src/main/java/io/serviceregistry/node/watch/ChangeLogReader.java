package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.feed.ChangeLog;
import io.serviceregistry.node.feed.CoalescedRevisions;
import io.serviceregistry.node.feed.InstanceSizeEstimator;
import io.serviceregistry.node.watch.RetentionChange.Seen;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Reads the change log through one watch filter, in batches. A batch consists of whole revisions, so a watcher that applies all of it has
 * the state of its last revision.
 *
 * <p>A watcher that is slightly behind receives every change. One that is far behind receives coalesced changes, at most one event per
 * instance and batch. Not thread-safe.
 */
record ChangeLogReader(ChangeLog log, WatchFilter filter, WatchBatchLimits limits) {
    /** Number of revisions read from the change log at a time when coalescing. */
    private static final int BLOCK_SIZE = 256;

    /**
     * The watch events that lead from one revision to {@code toRevision}. A batch without events is coalesced if its changes cancel each
     * other, and not if no matching instance changed.
     */
    record Batch(long toRevision, boolean coalesced, Iterator<WatchEvent> events) {}

    /** The net effect of several changes to one instance: its state before the first and after the last. */
    private record NetChange(InstanceChange change, long revision) {}

    /** Returns the batch that starts at {@code revision}, or empty if that revision is no longer retained. */
    Optional<Batch> next(long revision) {
        return log.countAfter(revision) >= limits.coalesceLag() ? coalesced(revision) : uncoalesced(revision);
    }

    private Optional<Batch> uncoalesced(long revision) {
        Optional<List<ChangeSet>> block = log.from(revision, limits.coalesceLag());
        if (block.isEmpty()) {
            return Optional.empty();
        }
        List<WatchEvent> events = new ArrayList<>();
        long bytes = 0;
        long to = revision - 1;
        for (ChangeSet set : block.get()) {
            Seen seen = seen(set);
            if (needsOwnBatch(set, seen)) {
                return Optional.of(events.isEmpty() ? lazyBatch(set, seen) : new Batch(to, false, events.iterator()));
            }
            for (InstanceChange change : seen.changes()) {
                Optional<WatchEvent> event = findEvent(set.revision(), change);
                if (event.isPresent()) {
                    events.add(event.get());
                    bytes += InstanceSizeEstimator.of(event.get().instance());
                }
            }
            to = set.revision();
            if (events.size() >= limits.maxEvents() || bytes >= limits.maxBytes()) {
                break;
            }
        }
        return Optional.of(new Batch(to, false, events.iterator()));
    }

    private Seen seen(ChangeSet set) {
        Seen seen = RetentionChange.seenThrough(filter, set);
        return seen.maxSize() > 1 && HandoverOrder.isNeededFor(set.changes())
                ? new Seen(seen.maxSize(), HandoverOrder.of(seen.changes()))
                : seen;
    }

    /** Returns true for a large change set, and for one that a mirror's remote has coalesced, whose batch must say so. */
    private boolean needsOwnBatch(ChangeSet set, Seen seen) {
        return seen.maxSize() > limits.maxEvents() || CoalescedRevisions.isIn(set);
    }

    /**
     * Returns one change set as its own batch, with lazily created events. A status override may change 100,000 instances, and a list
     * of those events would take megabytes per slow watcher, whereas the change set is shared.
     */
    private Batch lazyBatch(ChangeSet set, Seen seen) {
        Stream<WatchEvent> events = StreamSupport.stream(seen.changes().spliterator(), false)
                .flatMap(change -> findEvent(set.revision(), change).stream());
        return new Batch(set.revision(), CoalescedRevisions.isIn(set), events.iterator());
    }

    private Optional<WatchEvent> findEvent(long revision, InstanceChange change) {
        return filter.covers(change.key().service())
                ? WatchEvent.of(filter, revision, change.key(), change.before(), change.after(), change.reason())
                : Optional.empty();
    }

    private Optional<Batch> coalesced(long revision) {
        Map<InstanceKey, NetChange> nets = new LinkedHashMap<>();
        long bytes = 0;
        long to = revision - 1;
        while (nets.size() < limits.maxEvents() && bytes < limits.maxBytes()) {
            Optional<List<ChangeSet>> block = log.from(to + 1, BLOCK_SIZE);
            if (block.isEmpty()) {
                return Optional.empty();
            }
            if (block.get().isEmpty()) {
                break;
            }
            for (ChangeSet set : block.get()) {
                Seen seen = seen(set);
                if (needsOwnBatch(set, seen)) {
                    return Optional.of(nets.isEmpty() ? lazyBatch(set, seen) : coalescedBatch(to, nets));
                }
                if (!nets.isEmpty() && wouldExchangeTags(set, nets)) {
                    return Optional.of(coalescedBatch(to, nets));
                }
                bytes += add(set, seen, nets);
                to = set.revision();
                if (nets.size() >= limits.maxEvents() || bytes >= limits.maxBytes()) {
                    break;
                }
            }
        }
        return Optional.of(coalescedBatch(to, nets));
    }

    /** Returns true if merging a change set into {@code nets} would make one event {@linkplain HandoverOrder#isExchange exchange} tags. */
    private boolean wouldExchangeTags(ChangeSet set, Map<InstanceKey, NetChange> nets) {
        for (InstanceChange change : set.changes()) {
            if (HandoverOrder.isConcerned(change)
                    && filter.covers(change.key().service())
                    && HandoverOrder.isExchange(merged(nets.get(change.key()), change))) {
                return true;
            }
        }
        return false;
    }

    private static InstanceChange merged(@Nullable NetChange former, InstanceChange change) {
        return former == null
                ? change
                : new InstanceChange(change.key(), former.change().before(), change.after(), change.reason());
    }

    private Batch coalescedBatch(long to, Map<InstanceKey, NetChange> nets) {
        List<WatchEvent> events = nets.values().stream()
                .sorted(Comparator.comparingInt(net -> HandoverOrder.rank(net.change())))
                .flatMap(net -> findEvent(net.revision(), net.change()).stream())
                .toList();
        return new Batch(to, !nets.isEmpty(), events.iterator());
    }

    /** Merges a change set into {@code nets}, and returns the estimated bytes of the newly added instances. */
    private long add(ChangeSet set, Seen seen, Map<InstanceKey, NetChange> nets) {
        long bytes = 0;
        for (InstanceChange change : seen.changes()) {
            if (!filter.covers(change.key().service())) {
                continue;
            }
            NetChange former = nets.get(change.key());
            if (former == null && !filter.matches(change.before()) && !filter.matches(change.after())) {
                continue; // a later matching change also starts from a non-matching state
            }
            nets.put(change.key(), new NetChange(merged(former, change), set.revision()));
            bytes += former == null ? InstanceSizeEstimator.of(change.after()) : 0;
        }
        return bytes;
    }
}
