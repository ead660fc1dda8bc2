package io.serviceregistry.node.api.message;

import io.serviceregistry.node.api.incident.LostInstance;
import io.serviceregistry.node.api.incident.MassExpiry;
import io.serviceregistry.node.api.incident.PreservedService;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.proto.v1.HistoryEntry;
import io.serviceregistry.proto.v1.Hold;

/** Converts the change history, and the incidents that are derived from it, to the messages of the public API. */
public final class IncidentMapper {
    private IncidentMapper() {}

    public static HistoryEntry entry(ChangeHistoryRecord change) {
        return HistoryEntry.newBuilder()
                .setRevision(change.revision())
                .setWallMillis(change.wallMillis())
                .setInstanceId(change.key().instanceId())
                .setReasonValue(change.reason().number())
                .setCaller(change.caller())
                .setUser(change.user())
                .setAddress(change.address())
                .setDetail(change.detail())
                .setNamespace(change.key().service().namespace())
                .setService(change.key().service().service())
                .setZone(change.trace().zone())
                .setEndpoint(change.trace().endpoint())
                .setCrashed(change.trace().crashed())
                .build();
    }

    public static io.serviceregistry.proto.v1.MassExpiry massExpiry(MassExpiry expiry) {
        return io.serviceregistry.proto.v1.MassExpiry.newBuilder()
                .setSummary(expiry.summary())
                .setFirstAtUnixMillis(expiry.firstMillis())
                .setLastAtUnixMillis(expiry.lastMillis())
                .setLeases(expiry.leases())
                .setServices(expiry.services())
                .setZone(expiry.zone())
                .setService(expiry.service())
                .setHost(expiry.host())
                .build();
    }

    public static io.serviceregistry.proto.v1.LostInstance lostInstance(LostInstance lost) {
        return io.serviceregistry.proto.v1.LostInstance.newBuilder()
                .setKey(InstanceProtoMapper.key(lost.key()))
                .setZone(lost.zone())
                .setEndpoint(lost.endpoint())
                .setLostAtUnixMillis(lost.wallMillis())
                .setLeaseExpired(lost.leaseExpired())
                .setRemoved(lost.removed())
                .setHeld(lost.held())
                .setCrashed(lost.change().trace().crashed())
                .build();
    }

    public static Hold hold(PreservedService service) {
        return Hold.newBuilder()
                .setNamespace(service.key().namespace())
                .setService(service.key().service())
                .setRemainingMillis(service.remainingMillis())
                .setHeldInstances(service.held())
                .setLiveInstances(service.live())
                .setMinLiveInstances(service.minLive())
                .addAllZones(service.zones())
                .setHealthyInstances(service.healthy())
                .setHealthyAfterRelease(service.healthyAfterRelease())
                .build();
    }
}
