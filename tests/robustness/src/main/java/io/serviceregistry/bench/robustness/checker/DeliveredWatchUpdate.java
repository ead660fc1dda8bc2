package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.WatchEvent;
import java.util.List;
import java.util.Map;

/** One complete update that a watch delivered, reassembled if it arrived in several responses. */
public sealed interface DeliveredWatchUpdate {
    /** Returns the revision up to which the watcher is up to date after this step. */
    long toRevision();

    /** A snapshot of all matching instances at a revision, sent at the start of a watch or after a resync. */
    record Synced(long toRevision, Map<InstanceKey, Instance> instances) implements DeliveredWatchUpdate {}

    /** The start of a watch that resumes from a revision which the client obtained elsewhere. */
    record Resumed(long toRevision) implements DeliveredWatchUpdate {}

    /** The events after {@code fromRevision}, up to and including {@code toRevision}. */
    record Changed(long fromRevision, long toRevision, boolean coalesced, List<WatchEvent> events)
            implements DeliveredWatchUpdate {}

    /** A progress notification: all events up to this revision have been delivered. */
    record Bookmark(long toRevision) implements DeliveredWatchUpdate {}
}
