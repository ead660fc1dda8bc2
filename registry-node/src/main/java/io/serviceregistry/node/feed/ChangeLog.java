package io.serviceregistry.node.feed;

import io.serviceregistry.node.core.change.ChangeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of the latest consecutive change sets, bounded by number of changes and by bytes. The newest change set is always retained.
 *
 * <p>Thread-safe; one thread appends.
 */
public final class ChangeLog {
    private record SizedChangeSet(ChangeSet changes, long bytes) {}

    private final int maxChanges;
    private final long maxBytes;
    /** Change sets indexed by revision modulo the array length, which is a power of two. */
    private @Nullable SizedChangeSet[] ring = new @Nullable SizedChangeSet[1 << 8];

    private long last;
    private int count;
    private long changes;
    private long bytes;

    /** Creates an empty change log at revision 0. */
    public ChangeLog(int maxChanges, long maxBytes) {
        this.maxChanges = maxChanges;
        this.maxBytes = maxBytes;
    }

    /** Appends the change set of the revision after {@link #last}, and evicts the oldest ones beyond the limits. */
    public synchronized void append(ChangeSet next) {
        if (next.revision() != last + 1) {
            throw new IllegalArgumentException("revision " + next.revision() + " (expected: " + (last + 1) + ')');
        }
        if (count == ring.length) {
            grow();
        }
        SizedChangeSet entry = new SizedChangeSet(next, InstanceSizeEstimator.of(next));
        last = next.revision();
        ring[slot(last)] = entry;
        count++;
        changes += size(next);
        bytes += entry.bytes();
        while (count > 1 && (changes > maxChanges || bytes > maxBytes)) {
            dropOldest();
        }
    }

    /** Discards all change sets. The next one appended must directly follow {@code revision}. */
    public synchronized void reset(long revision) {
        while (count > 0) {
            dropOldest();
        }
        last = revision;
    }

    /** Returns the revision of the newest change set or, if the log is empty, the revision of the last reset. */
    public synchronized long last() {
        return last;
    }

    /** Returns the oldest retained revision or, if the log is empty, the next revision to be appended. */
    public synchronized long first() {
        return last - count + 1;
    }

    /** Returns up to {@code limit} change sets starting at {@code revision}, or empty if that revision is no longer retained. */
    public synchronized Optional<List<ChangeSet>> from(long revision, int limit) {
        if (revision < first()) {
            return Optional.empty();
        }
        List<ChangeSet> found = new ArrayList<>();
        for (long each = revision; each <= last && found.size() < limit; each++) {
            SizedChangeSet entry = ring[slot(each)];
            if (entry == null) {
                throw new IllegalStateException("revision " + each + " is missing between " + first() + " and " + last);
            }
            found.add(entry.changes());
        }
        return Optional.of(found);
    }

    private void dropOldest() {
        int oldest = slot(first());
        SizedChangeSet dropped = ring[oldest];
        if (dropped != null) {
            changes -= size(dropped.changes());
            bytes -= dropped.bytes();
        }
        ring[oldest] = null;
        count--;
    }

    private void grow() {
        @Nullable SizedChangeSet[] former = ring;
        ring = new @Nullable SizedChangeSet[2 * former.length];
        for (long each = first(); each <= last; each++) {
            ring[slot(each)] = former[(int) (each & (former.length - 1))];
        }
    }

    private int slot(long revision) {
        return (int) (revision & (ring.length - 1));
    }

    /** Returns the number of changes to count against the limit. A permission change affects no instance, but counts as one. */
    private static int size(ChangeSet set) {
        return Math.max(1, set.changes().size());
    }
}
