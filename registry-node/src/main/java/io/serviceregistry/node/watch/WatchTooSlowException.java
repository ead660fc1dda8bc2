package io.serviceregistry.node.watch;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;
import java.util.Map;

/** Closes a watch whose watcher is too slow: its unread changes are no longer retained, or it has read nothing for a minute. */
public final class WatchTooSlowException extends ApiException {
    private final long resumeRevision;

    public WatchTooSlowException(long resumeRevision) {
        super(
                ErrorCode.WATCH_TOO_SLOW,
                "the watcher is too slow: its unread changes are no longer retained, or it has read"
                        + " nothing for a minute; the last revision sent is " + resumeRevision,
                Map.of("resume_revision", Long.toString(resumeRevision)));
        this.resumeRevision = resumeRevision;
    }

    /** Returns the last revision that was sent completely, or 0 if a snapshot or batch was only partly sent. */
    public long resumeRevision() {
        return resumeRevision;
    }
}
