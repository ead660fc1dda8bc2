package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.InstanceEvent.Kind;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.concurrent.FrozenSortedMap;
import io.serviceregistry.client.internal.model.ClientInstanceMapper;
import io.serviceregistry.client.internal.model.ClientResponseMapper;
import io.serviceregistry.client.internal.model.ClientWatchMapper;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.ResyncReason;
import io.serviceregistry.proto.v1.WatchChanges;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.proto.v1.WatchSynced;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds the watched instances from watch responses. A multi-part snapshot or change becomes visible only with its last part. Confined to
 * one thread.
 */
final class WatchResponseAssembler {

    private WatchedInstances current = WatchedInstances.NONE;
    private SortedMap<InstanceKey, Instance> instances = new FrozenSortedMap<>(Map.of()); // backs current
    private ClusterIdentity cluster = ClusterIdentity.UNKNOWN;
    private String clusterName = "";
    private boolean failedOver; // the snapshot in progress was announced as a failover
    private final Map<InstanceKey, Instance> partialSnapshot = new HashMap<>();
    private final List<InstanceEvent> partialEvents = new ArrayList<>();
    private final Predicate<ResponseHeader> isMirror;
    private final boolean passingOnly;
    private long resumeTag;
    private boolean mirror; // the instances come from the mirror of a remote cluster

    /** Creates an assembler. With {@code passingOnly}, it omits the instances that are not passing, and adapts the events. */
    WatchResponseAssembler(Predicate<ResponseHeader> isMirror, boolean passingOnly) {
        this.passingOnly = passingOnly;
        this.isMirror = isMirror;
    }

    /** Returns the instances as of the last complete update. */
    WatchedInstances current() {
        return current;
    }

    /** Returns the cluster that sent the instances, or {@link ClusterIdentity#UNKNOWN} before the first snapshot. */
    ClusterIdentity cluster() {
        return cluster;
    }

    /** Returns the name of the cluster that sent the instances, or an empty string before the first snapshot. */
    String clusterName() {
        return clusterName;
    }

    /** Returns true if a new stream can resume from the current revision. */
    boolean canResume() {
        return !cluster.clusterId().isEmpty();
    }

    /** Returns the position from which a new stream continues. */
    ResumePoint resumePoint() {
        return ResumePoint.newBuilder()
                .setClusterId(cluster.clusterId())
                .setFoundingId(cluster.foundingId())
                .setRevision(current.revision())
                .setResumeTag(resumeTag)
                .build();
    }

    /** Makes the next stream start with a snapshot. The current instances stay visible until that snapshot is complete. */
    void clearResumePoint() {
        cluster = ClusterIdentity.UNKNOWN;
    }

    void discardPartial() {
        failedOver = false;
        partialSnapshot.clear();
        partialEvents.clear();
    }

    /** Applies a response. Returns the resulting update, or null if the response completes none. */
    @Nullable
    WatchUpdate applyResponse(WatchResponse response) {
        return switch (response.getContentCase()) {
            case SNAPSHOT -> {
                response.getSnapshot().getInstancesList().forEach(wire -> {
                    Instance instance = ClientInstanceMapper.instance(wire);
                    if (!passingOnly || instance.passing()) {
                        partialSnapshot.put(instance.key(), instance);
                    }
                });
                yield null;
            }
            case SYNCED -> synced(response.getSynced());
            case CHANGES -> changed(response.getChanges());
            case BOOKMARK -> {
                resumeTag = response.getBookmark().getHeader().getResumeTag();
                current = new WatchedInstances(
                        Math.max(current.revision(), response.getBookmark().getRevision()), instances);
                yield null;
            }
            case RESYNC -> {
                discardPartial();
                failedOver = response.getResync().getReason() == ResyncReason.RESYNC_REASON_FAILOVER;
                yield null;
            }
            case CONTENT_NOT_SET -> null; // content from a newer schema
        };
    }

    private WatchUpdate synced(WatchSynced synced) {
        WatchedInstances previous = current;
        String previousName = clusterName;
        clusterName = ClientResponseMapper.clusterName(synced.getHeader());
        partialSnapshot.replaceAll((key, instance) -> ClientInstanceMapper.asOf(synced.getHeader(), instance));
        instances = new FrozenSortedMap<>(partialSnapshot);
        current = new WatchedInstances(synced.getHeader().getRevision(), instances);
        cluster = ClusterIdentity.of(synced.getHeader());
        boolean wasMirror = mirror;
        mirror = isMirror.test(synced.getHeader());
        // A node also reports a failover if it does not recognize a resume point, as after the local cluster was wiped.
        boolean authoritative = mirror || wasMirror || (failedOver && !clusterName.equals(previousName));
        resumeTag = synced.getHeader().getResumeTag();
        discardPartial();
        return new WatchUpdate.Synced(
                previous,
                current,
                cluster,
                clusterName,
                ClientWatchMapper.emptyReasons(synced),
                ClientWatchMapper.otherNamespaces(synced),
                authoritative);
    }

    private @Nullable WatchUpdate changed(WatchChanges changes) {
        changes.getEventsList().forEach(event -> partialEvents.add(ClientWatchMapper.event(event)));
        if (changes.getContinues()) {
            return null;
        }
        List<InstanceEvent> events = new ArrayList<>(partialEvents.size());
        SortedMap<InstanceKey, Instance> next = new FrozenSortedMap<>(instances);
        for (InstanceEvent received : partialEvents) {
            InstanceEvent event = passingOnly ? amongPassing(received, next.containsKey(received.key())) : received;
            if (event == null) {
                continue;
            }
            events.add(event);
            Instance instance = event.instance();
            if (instance == null) {
                next.remove(event.key());
            } else {
                next.put(event.key(), instance);
            }
        }
        partialEvents.clear();
        instances = next;
        current = new WatchedInstances(changes.getToRevision(), next);
        if (passingOnly && events.isEmpty()) {
            return null;
        }
        return new WatchUpdate.Changed(
                new InstanceChanges(changes.getFromRevision(), changes.getToRevision(), changes.getCoalesced(), events),
                current);
    }

    /** Returns the effect of an event on the passing instances, or null if it has none. */
    private static @Nullable InstanceEvent amongPassing(InstanceEvent event, boolean wasPassing) {
        Instance after = event.after().filter(Instance::passing).orElse(null);
        if (after == null && !wasPassing) {
            return null;
        }
        Kind kind = after == null ? Kind.LEFT : wasPassing ? Kind.CHANGED : Kind.JOINED;
        return new InstanceEvent(kind, event.revision(), event.key(), after, event.previousStatus(), event.reason());
    }
}
