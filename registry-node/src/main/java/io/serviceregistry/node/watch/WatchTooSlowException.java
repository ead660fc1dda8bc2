package io.serviceregistry.node.watch;

/** Closes a watch whose watcher is too slow: its unread changes are no longer retained, or it has read nothing for a minute. */
public final class WatchTooSlowException extends RuntimeException {
    private final long resumeRevision;

    public WatchTooSlowException(long resumeRevision) {
        super(
                "the watcher is too slow: its unread changes are no longer retained, or it has read"
                        + " nothing for a minute; the last revision sent is " + resumeRevision,
                null,
                false,
                false);
        this.resumeRevision = resumeRevision;
    }

    /** Returns the last revision that was sent completely, or 0 if a snapshot or batch was only partly sent. */
    public long resumeRevision() {
        return resumeRevision;
    }
}
