package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.model.WatchMapper;
import io.serviceregistry.proto.v1.WatchChanges;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.proto.v1.WatchSynced;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the watched instances from watch responses. A multi-part snapshot or change becomes visible only with its last part. Confined to
 * one thread.
 */
final class WatchedState {

    private WatchedInstances current = WatchedInstances.NONE;
    private ClusterIdentity cluster = ClusterIdentity.UNKNOWN;
    private final Map<InstanceKey, Instance> arriving = new HashMap<>();
    private final List<InstanceEvent> unfinished = new ArrayList<>();

    /** Returns the instances as of the last complete update. */
    WatchedInstances current() {
        return current;
    }

    /** Returns the cluster that sent the instances, or {@link ClusterIdentity#UNKNOWN} before the first snapshot. */
    ClusterIdentity cluster() {
        return cluster;
    }

    /** Returns true if a new stream can resume from the current revision. */
    boolean isKnown() {
        return !cluster.clusterId().isEmpty();
    }

    /** Makes the next stream start with a snapshot. The current instances stay visible until that snapshot is complete. */
    void forgetPosition() {
        cluster = ClusterIdentity.UNKNOWN;
    }

    /** Discards any partially received snapshot or change. */
    void begin() {
        arriving.clear();
        unfinished.clear();
    }

    /** Applies a response. Returns the resulting update, or null if the response completes none. */
    @Nullable
    WatchStep take(WatchResponse response) {
        return switch (response.getContentCase()) {
            case SNAPSHOT -> {
                response.getSnapshot().getInstancesList().forEach(wire -> {
                    Instance instance = WatchMapper.instance(wire);
                    arriving.put(instance.key(), instance);
                });
                yield null;
            }
            case SYNCED -> synced(response.getSynced());
            case CHANGES -> changed(response.getChanges());
            case BOOKMARK -> {
                current = new WatchedInstances(
                        Math.max(current.revision(), response.getBookmark().getRevision()), current.instances());
                yield null;
            }
            case RESYNC -> {
                begin();
                yield null;
            }
            case CONTENT_NOT_SET -> null; // content from a newer schema
        };
    }

    private WatchStep synced(WatchSynced synced) {
        WatchedInstances previous = current;
        current = WatchedInstances.copyOf(synced.getHeader().getRevision(), arriving);
        cluster = ClusterIdentity.of(synced.getHeader());
        begin();
        return new WatchStep.Synced(previous, current, cluster, WatchMapper.whyNone(synced));
    }

    private @Nullable WatchStep changed(WatchChanges changes) {
        changes.getEventsList().forEach(event -> unfinished.add(WatchMapper.event(event)));
        if (changes.getContinues()) {
            return null;
        }
        List<InstanceEvent> events = List.copyOf(unfinished);
        unfinished.clear();
        SortedMap<InstanceKey, Instance> next = new TreeMap<>(current.instances());
        for (InstanceEvent event : events) {
            Instance instance = event.instance();
            if (instance == null) {
                next.remove(event.key());
            } else {
                next.put(event.key(), instance);
            }
        }
        current = new WatchedInstances(changes.getToRevision(), next);
        return new WatchStep.Changed(
                new InstanceChanges(changes.getFromRevision(), changes.getToRevision(), changes.getCoalesced(), events),
                current);
    }
}
