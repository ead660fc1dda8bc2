package io.serviceregistry.node.api.message;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.WeightState;
import io.serviceregistry.node.feed.ChangeLogView.HistoryItem;
import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.proto.v1.Override;
import io.serviceregistry.proto.v1.PastChange;
import io.serviceregistry.proto.v1.ServiceKey;
import io.serviceregistry.proto.v1.ZoneKey;
import java.util.Map;

/** Converts instances to the messages of the public API. */
public final class InstanceProtoMapper {
    private static final Map<EffectiveStatus, io.serviceregistry.proto.v1.EffectiveStatus> EFFECTIVE =
            ProtoEnumMapper.toSchema(
                    EffectiveStatus.class, io.serviceregistry.proto.v1.EffectiveStatus.class, "EFFECTIVE_STATUS_");
    private static final Map<ChangeReason, io.serviceregistry.proto.v1.ChangeReason> REASONS = ProtoEnumMapper.toSchema(
            ChangeReason.class, io.serviceregistry.proto.v1.ChangeReason.class, "CHANGE_REASON_");

    private InstanceProtoMapper() {}

    public static io.serviceregistry.proto.v1.Instance instance(InstanceView view, AuthorizedReadView from) {
        return withoutLease(view).toBuilder().mergeFrom(leaseFields(view, from)).build();
    }

    /**
     * Returns an instance message without lease fields. It changes only if the instance, its status override or its self-preservation state
     * changes.
     */
    public static io.serviceregistry.proto.v1.Instance withoutLease(InstanceView view) {
        Instance instance = view.instance();
        io.serviceregistry.proto.v1.Instance.Builder mapped = io.serviceregistry.proto.v1.Instance.newBuilder()
                .setSpec(InstanceSpecProtoMapper.toSchema(instance.spec()))
                .setLeaseId(instance.leaseId())
                .setStatus(status(view.status()))
                .setHeld(view.preserved())
                .setHealthy(view.isOffered())
                .setRegisteredRevision(instance.registeredRevision())
                .setModifiedRevision(instance.modifiedRevision())
                .setRegisteredAtMillis(instance.registeredAtMillis())
                .setModifiedAtMillis(instance.modifiedAtMillis())
                .setReason(ProtoEnumMapper.of(REASONS, instance.reason()))
                .setLapses(instance.expiryCount());
        WeightState weighting = instance.weighting();
        if (weighting.declaredWeight() != null) {
            mapped.setDeclaredWeight(weighting.declaredWeight());
        }
        if (weighting.warmupMillis() != 0) {
            mapped.getWarmupBuilder()
                    .setStartedAtMillis(weighting.warmupStartedAtMillis())
                    .setDurationMillis(weighting.warmupMillis());
        }
        StatusOverride override = view.override();
        if (override != null) {
            mapped.setOverride(override(override));
        }
        return mapped.build();
    }

    /**
     * Returns an instance message with only the lease fields, as of the given view. Merged with {@link #withoutLease}, it gives the
     * complete instance.
     */
    public static io.serviceregistry.proto.v1.Instance leaseFields(InstanceView view, AuthorizedReadView from) {
        Instance instance = view.instance();
        io.serviceregistry.proto.v1.Instance.Builder mapped = io.serviceregistry.proto.v1.Instance.newBuilder();
        from.leaseOf(instance).ifPresent(lease -> {
            mapped.setRenewals(lease.renewals());
            if (!instance.expired()) {
                from.remainingMillis(lease).ifPresent(mapped::setLeaseRemainingMillis);
            }
        });
        return mapped.build();
    }

    public static io.serviceregistry.proto.v1.EffectiveStatus status(EffectiveStatus status) {
        return ProtoEnumMapper.of(EFFECTIVE, status);
    }

    public static io.serviceregistry.proto.v1.InstanceKey key(InstanceKey key) {
        return io.serviceregistry.proto.v1.InstanceKey.newBuilder()
                .setNamespace(key.service().namespace())
                .setService(key.service().service())
                .setInstanceId(key.instanceId())
                .build();
    }

    /** Converts a past change. Omits the instance itself, because old versions are not retained for long and would make a page large. */
    public static PastChange past(HistoryItem past) {
        InstanceView before = past.change().before();
        InstanceView after = past.change().after();
        PastChange.Builder mapped = PastChange.newBuilder()
                .setRevision(past.revision())
                .setRegistryTimeMillis(past.timeMillis())
                .setKey(key(past.change().key()))
                .setReason(ProtoEnumMapper.of(REASONS, past.change().reason()));
        if (before != null) {
            mapped.setPreviousStatus(status(before.status()));
        }
        if (after != null) {
            mapped.setStatus(status(after.status())).setHeld(after.preserved());
        }
        return mapped.build();
    }

    /** Converts an override with its exceptions. An instance omits them, because they name other services. */
    public static Override listedOverride(StatusOverride override) {
        Override.Builder mapped = override(override).toBuilder().setVacantMillis(override.vacantMillis());
        override.exceptions()
                .forEach(key -> mapped.addExceptServicesBuilder()
                        .setNamespace(key.namespace())
                        .setService(key.service()));
        return mapped.build();
    }

    private static Override override(StatusOverride override) {
        Override.Builder mapped = Override.newBuilder()
                .setStatus(status(override.status().effective()))
                .setReason(override.reason())
                .setOwner(override.owner())
                .setSetBy(override.setBy())
                .setExpiresAtMillis(override.expiresAtMillis());
        return override.scope()
                .map(
                        instance -> mapped.setInstance(key(instance)),
                        service -> mapped.setService(ServiceKey.newBuilder()
                                .setNamespace(service.namespace())
                                .setService(service.service())),
                        zone -> mapped.setZone(ZoneKey.newBuilder()
                                .setNamespace(zone.namespace())
                                .setZone(zone.zone())),
                        group -> override.equals(StatusOverride.NO_SHARE)
                                ? mapped.setFromShare(true)
                                : mapped.setGroup(group(group)))
                .build();
    }

    private static io.serviceregistry.proto.v1.InstanceGroup group(InstanceGroup group) {
        boolean all = group.namespace().equals(InstanceGroup.ALL_NAMESPACES);
        return io.serviceregistry.proto.v1.InstanceGroup.newBuilder()
                .setNamespace(all ? "" : group.namespace())
                .setAllNamespaces(all)
                .setService(group.service())
                .setZone(group.zone())
                .setHost(group.host())
                .setSelector(group.selector().text())
                .build();
    }

    public static io.serviceregistry.proto.v1.WeightOverride weightOverride(WeightOverride override) {
        WeightScope scope = override.scope();
        var mapped = io.serviceregistry.proto.v1.WeightOverride.newBuilder();
        if (override.share() != null) {
            mapped.setSharePercent(override.share().percent());
        }
        return mapped.setNamespace(scope.service().namespace())
                .setService(scope.service().service())
                .setInstanceId(scope.instanceId())
                .setSelector(scope.selector())
                .setWeight(override.weight())
                .setReason(override.reason())
                .setOwner(override.owner())
                .setSetBy(override.setBy())
                .setExpiresAtMillis(override.expiresAtMillis())
                .build();
    }
}
