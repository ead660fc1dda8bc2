package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.change.Change;
import io.serviceregistry.node.core.change.ChangeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The changes that are kept for watches, read from the newest back. Thread-safe. */
public final class ChangeHistory {
    /** How many revisions are taken out of the log at a time: whoever appends to it waits meanwhile. */
    private static final int STEP = 256;

    /**
     * One change of an instance.
     *
     * @param index its place among the changes of its revision
     */
    public record Past(long revision, int index, long timeMillis, Change change) {}

    /**
     * Some changes, the newest first.
     *
     * @param oldestRevision the oldest that is kept
     * @param newestRevision the newest that there was
     * @param mayHaveMore false when none of those that are kept was left out
     */
    public record Page(List<Past> changes, long oldestRevision, long newestRevision, boolean mayHaveMore) {}

    private final ChangeLog log;

    ChangeHistory(ChangeLog log) {
        this.log = log;
    }

    /** The steps between two revisions, in order: fewer while the last are still on their way here, empty when the first is not kept any more. */
    public Optional<List<ChangeSet>> findBetween(long afterRevision, long toRevision) {
        return log.from(afterRevision + 1, (int) Math.min(Integer.MAX_VALUE, toRevision - afterRevision));
    }

    /**
     * At most so many changes that are wanted, from the newest back.
     *
     * @param revision begins there, at the latest
     * @param index of that revision, only those before this place
     */
    public Page before(long revision, int index, Predicate<Past> wanted, int limit) {
        List<Past> found = new ArrayList<>();
        long newest = log.last();
        long next = Math.min(revision, newest);
        while (next >= log.first()) {
            long from = Math.max(log.first(), next - STEP + 1);
            // Empty when the log has just dropped the first of them: then fewer are looked at.
            List<ChangeSet> sets = log.from(from, (int) (next - from + 1)).orElse(List.of());
            for (int i = sets.size() - 1; i >= 0; i--) {
                ChangeSet set = sets.get(i);
                int end = set.revision() == revision
                        ? Math.min(index, set.changes().size())
                        : set.changes().size();
                for (int j = end - 1; j >= 0; j--) {
                    Past past = new Past(
                            set.revision(), j, set.timeMillis(), set.changes().get(j));
                    if (wanted.test(past)) {
                        if (found.size() == limit) {
                            return new Page(found, log.first(), newest, true);
                        }
                        found.add(past);
                    }
                }
            }
            next = sets.isEmpty() ? next : from - 1;
        }
        return new Page(found, log.first(), newest, false);
    }
}
