package io.serviceregistry.node.feed;

import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.change.ChangeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Read-only access to the recent changes in a {@link ChangeLog}. Thread-safe. */
public final class ChangeLogView {
    /** Number of revisions read from the change log at a time. Appends are blocked during each read. */
    private static final int BLOCK_SIZE = 256;

    /**
     * One past change of an instance.
     *
     * @param index the position of the change within its revision
     */
    public record HistoryItem(long revision, int index, long timeMillis, InstanceChange change) {}

    /**
     * A page of changes, newest first.
     *
     * @param oldestRevision the oldest retained revision
     * @param newestRevision the latest revision when the page was read
     * @param mayHaveMore false if no further retained change matches
     */
    public record Page(List<HistoryItem> changes, long oldestRevision, long newestRevision, boolean mayHaveMore) {}

    private final ChangeLog log;

    public ChangeLogView(ChangeLog log) {
        this.log = log;
    }

    /**
     * Returns up to {@code limit} matching changes, newest first.
     *
     * @param revision the newest revision to include
     * @param index the exclusive upper bound on positions within that revision
     */
    public Page before(long revision, int index, Predicate<HistoryItem> filter, int limit) {
        List<HistoryItem> found = new ArrayList<>();
        long newest = log.last();
        List<ChangeSet> sets = log.through(Math.min(revision, newest), BLOCK_SIZE);
        while (!sets.isEmpty()) {
            for (int i = sets.size() - 1; i >= 0; i--) {
                ChangeSet set = sets.get(i);
                int end = set.revision() == revision
                        ? Math.min(index, set.changes().size())
                        : set.changes().size();
                for (int j = end - 1; j >= 0; j--) {
                    HistoryItem item = new HistoryItem(
                            set.revision(), j, set.timeMillis(), set.changes().get(j));
                    if (filter.test(item)) {
                        if (found.size() == limit) {
                            return new Page(found, log.first(), newest, true);
                        }
                        found.add(item);
                    }
                }
            }
            sets = log.through(sets.get(0).revision() - 1, BLOCK_SIZE);
        }
        return new Page(found, log.first(), newest, false);
    }
}
