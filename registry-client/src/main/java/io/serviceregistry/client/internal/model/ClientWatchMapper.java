package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchSynced;
import io.serviceregistry.proto.v1.WatchedService;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Converts watch requests and responses between protobuf and the public client types. */
public final class ClientWatchMapper {

    private ClientWatchMapper() {}

    /** Builds a watch request that starts with a snapshot at the given read consistency. */
    public static WatchRequest fromSnapshot(WatchQuery query, ClusterChoice cluster, ReadOptions read) {
        return request(query, cluster, read).build();
    }

    /**
     * Builds a watch request that resumes from a revision. It uses a local read, so a node that has reached the revision needs no quorum:
     * stale data is better than none, and bookmarks report its age.
     */
    public static WatchRequest resume(WatchQuery query, ClusterChoice cluster, ResumePoint point) {
        return request(query, cluster, ReadOptions.local()).setResume(point).build();
    }

    private static WatchRequest.Builder request(WatchQuery query, ClusterChoice cluster, ReadOptions read) {
        return WatchRequest.newBuilder()
                .setNamespace(query.namespace())
                .addAllServices(query.services())
                // The API has no filter PASSING. WatchResponseAssembler applies it to the healthy instances.
                .setFilter(EnumMappings.INSTANCE_FILTER.toWire(query.filter(), InstanceFilter.INSTANCE_FILTER_HEALTHY))
                .setSelector(query.selector())
                .setCluster(cluster.name())
                .setMinHealthy(cluster.minHealthy())
                .setRead(ClientRequestMapper.read(read));
    }

    public static InstanceEvent event(WatchEvent wire) {
        EffectiveStatus previous = wire.getPreviousStatusValue() == 0
                ? null
                : EnumMappings.EFFECTIVE_STATUS.toPublic(wire.getPreviousStatus());
        return new InstanceEvent(
                EnumMappings.EVENT_KIND.toPublic(wire.getKind()),
                wire.getRevision(),
                ClientInstanceMapper.key(wire.getKey()),
                wire.hasInstance() ? ClientInstanceMapper.instance(wire.getInstance()) : null,
                previous,
                EnumMappings.CHANGE_REASON.toPublic(wire.getReason()));
    }

    /** Returns, by service name, the reason that the registry gave for a service having no matching instance. */
    public static Map<String, EmptyReason> emptyReasons(WatchSynced synced) {
        return synced.getServicesList().stream()
                .filter(service ->
                        service.getEmptyReason() != io.serviceregistry.proto.v1.EmptyReason.EMPTY_REASON_UNSPECIFIED)
                .collect(Collectors.toMap(
                        WatchedService::getService,
                        service -> EnumMappings.EMPTY_REASON.toPublic(service.getEmptyReason())));
    }

    /** Returns, by the name of each missing service, the namespaces that have a service of that name. */
    public static Map<String, List<String>> otherNamespaces(WatchSynced synced) {
        return synced.getServicesList().stream()
                .filter(service -> service.getOtherNamespacesCount() > 0)
                .collect(Collectors.toMap(WatchedService::getService, WatchedService::getOtherNamespacesList));
    }
}
