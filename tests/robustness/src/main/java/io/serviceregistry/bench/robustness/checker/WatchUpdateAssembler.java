package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Assembles the multi-part responses of a watch into {@link DeliveredWatchUpdate}s, across all streams of the watch. Not thread-safe. */
public final class WatchUpdateAssembler {
    private final Map<InstanceKey, Instance> snapshot = new HashMap<>();
    private final List<WatchEvent> pendingEvents = new ArrayList<>();

    private boolean started;

    /**
     * Starts a new stream and discards any incomplete step of the previous one. Returns a step if the first stream resumes from a revision.
     */
    public Optional<DeliveredWatchUpdate> open(WatchRequest request) {
        clear();
        boolean first = !started;
        started = true;
        long revision = request.getResume().getRevision();
        return first && request.hasResume()
                ? Optional.of(new DeliveredWatchUpdate.Resumed(revision))
                : Optional.empty();
    }

    private void clear() {
        snapshot.clear();
        pendingEvents.clear();
    }

    /** Adds the next response, and returns the step that it completes, if any. */
    public Optional<DeliveredWatchUpdate> accept(WatchResponse response) {
        switch (response.getContentCase()) {
            case SNAPSHOT ->
                response.getSnapshot()
                        .getInstancesList()
                        .forEach(instance -> snapshot.put(instance.getSpec().getKey(), instance));
            case SYNCED -> {
                return Optional.of(new DeliveredWatchUpdate.Synced(
                        response.getSynced().getHeader().getRevision(), Map.copyOf(snapshot)));
            }
            case CHANGES -> {
                var changes = response.getChanges();
                pendingEvents.addAll(changes.getEventsList());
                if (!changes.getContinues()) {
                    List<WatchEvent> events = List.copyOf(pendingEvents);
                    pendingEvents.clear();
                    return Optional.of(new DeliveredWatchUpdate.Changed(
                            changes.getFromRevision(), changes.getToRevision(), changes.getCoalesced(), events));
                }
            }
            case BOOKMARK -> {
                return Optional.of(
                        new DeliveredWatchUpdate.Bookmark(response.getBookmark().getRevision()));
            }
            case RESYNC -> clear();
            case CONTENT_NOT_SET -> throw new IllegalArgumentException("watch response without content");
        }
        return Optional.empty();
    }
}
