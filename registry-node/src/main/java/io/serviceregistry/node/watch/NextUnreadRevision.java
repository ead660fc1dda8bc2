package io.serviceregistry.node.watch;

/** The earliest revision, if any, that a subscription has yet to read from the change log. Thread-safe. */
final class NextUnreadRevision {
    private static final long NONE = Long.MAX_VALUE;

    private long first = NONE;

    /** Marks a revision as pending, unless an earlier one already is. */
    synchronized void mark(long revision) {
        first = Math.min(first, revision);
    }

    synchronized boolean isMarked() {
        return first != NONE;
    }

    synchronized boolean isBefore(long revision) {
        return first < revision;
    }

    /** Returns the number of revisions from the pending one through {@code last}, or 0 if none is pending. */
    synchronized long countTo(long last) {
        return first == NONE ? 0 : Math.max(0, last - first + 1);
    }

    /** Returns and clears the pending revision. Call only while one is pending. */
    synchronized long take() {
        long taken = first;
        first = NONE;
        return taken;
    }
}
