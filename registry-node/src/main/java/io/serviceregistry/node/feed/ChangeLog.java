package io.serviceregistry.node.feed;

import io.serviceregistry.node.core.change.ChangeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of the latest change sets, bounded by number of changes and by bytes. The newest change set is always retained. The log
 * has every change from {@link #first} through {@link #last}.
 *
 * <p>Thread-safe; one thread appends.
 */
public final class ChangeLog {
    private record SizedChangeSet(ChangeSet changes, long bytes) {}

    private final int maxChanges;
    private final long maxBytes;
    private final boolean allowsGaps;
    private final IntSupplier sharers;

    /** The change sets in revision order, starting at {@link #head}. The length is a power of two. */
    private @Nullable SizedChangeSet[] ring = new @Nullable SizedChangeSet[1 << 8];

    private int head;
    private int count;
    private long first = 1;
    private long last;
    private long changes;
    private long bytes;

    /** Creates an empty log of consecutive revisions, at revision 0. */
    public ChangeLog(int maxChanges, long maxBytes) {
        this(maxChanges, maxBytes, false, () -> 1);
    }

    private ChangeLog(int maxChanges, long maxBytes, boolean allowsGaps, IntSupplier sharers) {
        this.maxChanges = maxChanges;
        this.maxBytes = maxBytes;
        this.allowsGaps = allowsGaps;
        this.sharers = sharers;
    }

    /**
     * Creates an empty log for a part of a catalog, which omits the revisions that did not change that part.
     *
     * @param sharers supplies the number of logs between which the limits are divided
     */
    public static ChangeLog withGaps(int maxChanges, long maxBytes, IntSupplier sharers) {
        return new ChangeLog(maxChanges, maxBytes, true, sharers);
    }

    /** Appends the next change set after {@link #last}, and evicts the oldest ones beyond the limits. */
    public synchronized void append(ChangeSet next) {
        if (allowsGaps ? next.revision() <= last : next.revision() != last + 1) {
            throw new IllegalArgumentException(
                    "revision " + next.revision() + " (expected: " + (allowsGaps ? ">= " : "") + (last + 1) + ')');
        }
        if (count == ring.length) {
            grow();
        }
        SizedChangeSet entry = new SizedChangeSet(next, InstanceSizeEstimator.of(next, maxBytes));
        last = next.revision();
        ring[slot(count++)] = entry;
        changes += size(next);
        bytes += entry.bytes();
        int shares = Math.max(1, sharers.getAsInt());
        while (count > 1 && (changes > maxChanges / shares || bytes > maxBytes / shares)) {
            dropOldest();
        }
    }

    /** Discards all change sets. The log continues after {@code revision}. */
    public synchronized void reset(long revision) {
        while (count > 0) {
            dropOldest();
        }
        first = revision + 1;
        last = revision;
    }

    /** Returns the revision of the newest change set or, if the log is empty, the revision of the last reset. */
    public synchronized long last() {
        return last;
    }

    /** Returns the revision that follows the last evicted change set or the last reset. */
    public synchronized long first() {
        return first;
    }

    /** Returns up to {@code limit} change sets starting at {@code revision}, or empty if that revision is no longer retained. */
    public synchronized Optional<List<ChangeSet>> from(long revision, int limit) {
        if (revision < first) {
            return Optional.empty();
        }
        int start = countThrough(revision - 1);
        return Optional.of(range(start, start + Math.min(limit, count - start)));
    }

    /** Returns the number of retained change sets after a revision. */
    public synchronized int countAfter(long revision) {
        return count - countThrough(revision);
    }

    /** Returns the last {@code limit} retained change sets up to and including a revision, in revision order. */
    synchronized List<ChangeSet> through(long revision, int limit) {
        int end = countThrough(revision);
        return range(Math.max(0, end - limit), end);
    }

    private List<ChangeSet> range(int start, int end) {
        List<ChangeSet> found = new ArrayList<>(end - start);
        for (int i = start; i < end; i++) {
            found.add(entry(i).changes());
        }
        return found;
    }

    /** Returns the number of retained change sets up to and including a revision. */
    private int countThrough(long revision) {
        // Each later revision has at most one change set, so the search is short for a reader near the end.
        int low = revision >= last ? count : (int) Math.max(0, count - (last - revision));
        int high = allowsGaps ? count : low;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entry(middle).changes().revision() <= revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private void dropOldest() {
        SizedChangeSet dropped = entry(0);
        changes -= size(dropped.changes());
        bytes -= dropped.bytes();
        first = dropped.changes().revision() + 1;
        ring[head] = null;
        head = slot(1);
        count--;
    }

    private void grow() {
        @Nullable SizedChangeSet[] larger = new @Nullable SizedChangeSet[2 * ring.length];
        for (int i = 0; i < count; i++) {
            larger[i] = entry(i);
        }
        ring = larger;
        head = 0;
    }

    private SizedChangeSet entry(int index) {
        return Objects.requireNonNull(ring[slot(index)]);
    }

    private int slot(int index) {
        return (head + index) & (ring.length - 1);
    }

    /** Returns the number of changes to count against the limit. A permission change affects no instance, but counts as one. */
    private static int size(ChangeSet set) {
        return Math.max(1, set.changes().size());
    }
}
