package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.byNumber;
import static io.serviceregistry.node.codec.DecodedFieldValidator.corrupt;
import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.require;
import static io.serviceregistry.node.codec.DecodedFieldValidator.text;

import com.google.protobuf.Message;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceTrace;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightState;
import io.serviceregistry.node.core.catalog.state.DetectedPartition;
import io.serviceregistry.node.core.catalog.state.RecentLeaseExpiry;
import io.serviceregistry.node.core.catalog.state.SelfPreservationPeriod;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.proto.log.v1.DeedRecord;
import io.serviceregistry.proto.log.v1.HoldRecord;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.LapseRecord;
import io.serviceregistry.proto.log.v1.OverrideRecord;
import io.serviceregistry.proto.log.v1.ServiceRecord;
import io.serviceregistry.proto.log.v1.WideOverrideRecord;
import java.util.List;
import java.util.Map;

/** Converts the snapshot records of the catalog domain to and from protobuf. */
final class CatalogRecordCodec {
    private static final ChangeReason[] REASONS = ChangeReason.values();

    private CatalogRecordCodec() {}

    static ServiceRecord toProto(Service service) {
        return ServiceRecord.newBuilder()
                .setNamespace(text(service.key().namespace(), "namespace"))
                .setService(text(service.key().service(), "service"))
                .setModifiedRevision(service.modifiedRevision())
                .build();
    }

    static ServiceKey service(ServiceRecord proto) {
        rejectUnknown(proto);
        return new ServiceKey(proto.getNamespace(), proto.getService());
    }

    static InstanceRecord toProto(Instance instance) {
        InstanceRecord.Builder proto = InstanceRecord.newBuilder()
                .setSpec(SharedTypesCodec.toProto(instance.declaredSpec()))
                .setLeaseId(instance.leaseId())
                .setRegisteredRevision(instance.registeredRevision())
                .setModifiedRevision(instance.modifiedRevision())
                .setRegisteredAtMillis(instance.registeredAtMillis())
                .setModifiedAtMillis(instance.modifiedAtMillis())
                .setReason(instance.reason().number())
                .setLapses(instance.expiryCount())
                .setWarmupStartedAtMillis(instance.weighting().warmupStartedAtMillis())
                .setWarmupMillis(instance.weighting().warmupMillis())
                .setEndpointAgeMillis(instance.endpointAgeMillis());
        Integer overriddenWeight = instance.overriddenWeight();
        if (overriddenWeight != null) {
            proto.setOverriddenWeight(overriddenWeight);
        }
        if (instance.expired()) {
            proto.setLapsedAtMillis(instance.expiredAtMillis());
        }
        return proto.build();
    }

    /**
     * Decodes an instance, reusing its service's key object and interning the values that it has in common with other instances.
     *
     * @param replaced the service's instances in an earlier state, by id. Only an equal spec is reused, because derived views take an
     *     identical instance to have the same override
     */
    static Instance instance(
            InstanceRecord proto, ServiceKey service, ValueInterner interner, Map<String, Instance> replaced) {
        rejectUnknown(proto);
        require(proto.hasSpec(), proto, "spec");
        require(proto.getSpec().hasKey(), proto, "spec.key");
        InstanceKey key = SharedTypesCodec.key(proto.getSpec().getKey(), service);
        if (!key.service().equals(service)) {
            throw corrupt(proto, "service: " + key.service() + " (expected: " + service + ')');
        }
        if (proto.hasLapsedAtMillis() && proto.getLapsedAtMillis() == Instance.NOT_EXPIRED) {
            throw corrupt(proto, "lapsed_at_millis: " + Instance.NOT_EXPIRED + " (expected: a time)");
        }
        InstanceSpec spec = SharedTypesCodec.spec(proto.getSpec(), key);
        Instance known = replaced.get(key.instanceId());
        Instance instance = new Instance(
                known != null && known.declaredSpec().equals(spec) ? known.declaredSpec() : interner.intern(spec),
                proto.getLeaseId(),
                proto.getRegisteredRevision(),
                proto.getModifiedRevision(),
                proto.getRegisteredAtMillis(),
                proto.getModifiedAtMillis(),
                reason(proto.getReason(), proto),
                proto.getLapses(),
                proto.hasLapsedAtMillis() ? proto.getLapsedAtMillis() : Instance.NOT_EXPIRED,
                new WeightState(null, proto.getWarmupStartedAtMillis(), proto.getWarmupMillis()),
                proto.getEndpointAgeMillis());
        return proto.hasOverriddenWeight() ? instance.weighted(instance.spec(), proto.getOverriddenWeight()) : instance;
    }

    static OverrideRecord toProto(StatusOverride override) {
        return OverrideRecord.newBuilder()
                .setKey(OverrideScopeCodec.key(override.scope()))
                .setStatus(SharedTypesCodec.toProto(override.status()))
                .setReason(text(override.reason(), "reason"))
                .setOwner(text(override.owner(), "owner"))
                .setSetBy(text(override.setBy(), "setBy"))
                .setExpiresAtMillis(override.expiresAtMillis())
                .build();
    }

    static StatusOverride override(OverrideRecord proto) {
        rejectUnknown(proto);
        require(proto.hasKey(), proto, "key");
        return new StatusOverride(
                OverrideScope.of(SharedTypesCodec.key(proto.getKey())),
                SharedTypesCodec.status(proto.getStatus(), "OverrideRecord"),
                proto.getReason(),
                proto.getOwner(),
                proto.getExpiresAtMillis(),
                List.of(),
                proto.getSetBy());
    }

    static WideOverrideRecord toWideProto(StatusOverride override) {
        return WideOverrideRecord.newBuilder()
                .setScope(OverrideScopeCodec.wide(override.scope()))
                .setVacantMillis(override.vacantMillis())
                .addAllExceptServices(OverrideScopeCodec.toProto(override.exceptions()))
                .setStatus(SharedTypesCodec.toProto(override.status()))
                .setReason(text(override.reason(), "reason"))
                .setOwner(text(override.owner(), "owner"))
                .setSetBy(text(override.setBy(), "setBy"))
                .setExpiresAtMillis(override.expiresAtMillis())
                .build();
    }

    static StatusOverride override(WideOverrideRecord proto) {
        rejectUnknown(proto);
        require(proto.hasScope(), proto, "scope");
        return new StatusOverride(
                OverrideScopeCodec.wide(proto.getScope()),
                SharedTypesCodec.status(proto.getStatus(), "WideOverrideRecord"),
                proto.getReason(),
                proto.getOwner(),
                proto.getExpiresAtMillis(),
                OverrideScopeCodec.services(proto.getExceptServicesList()),
                proto.getSetBy(),
                proto.getVacantMillis());
    }

    static LapseRecord toProto(RecentLeaseExpiry expiry) {
        return LapseRecord.newBuilder()
                .setLeaseId(expiry.leaseId())
                .setNamespace(text(expiry.service().namespace(), "namespace"))
                .setService(text(expiry.service().service(), "service"))
                .setCountsUntilMillis(expiry.countsUntilMillis())
                .setRemoved(expiry.removed())
                .setZone(text(expiry.zone(), "zone"))
                .build();
    }

    static RecentLeaseExpiry expiry(LapseRecord proto) {
        rejectUnknown(proto);
        ServiceKey service = new ServiceKey(proto.getNamespace(), proto.getService());
        return new RecentLeaseExpiry(
                proto.getLeaseId(), service, proto.getCountsUntilMillis(), proto.getRemoved(), proto.getZone());
    }

    static HoldRecord toProto(SelfPreservationPeriod preserved) {
        return HoldRecord.newBuilder()
                .setNamespace(text(preserved.service().namespace(), "namespace"))
                .setService(text(preserved.service().service(), "service"))
                .setUntilMillis(preserved.untilMillis())
                .setEnough(preserved.minLive())
                .setPartitionZone(text(preserved.partition().zone(), "partition_zone"))
                .setPartitionAtMillis(preserved.partition().atMillis())
                .build();
    }

    static SelfPreservationPeriod preserved(HoldRecord proto) {
        rejectUnknown(proto);
        return new SelfPreservationPeriod(
                new ServiceKey(proto.getNamespace(), proto.getService()),
                proto.getUntilMillis(),
                proto.getEnough(),
                new DetectedPartition(proto.getPartitionZone(), proto.getPartitionAtMillis()));
    }

    static DeedRecord toProto(ChangeHistoryRecord historyRecord) {
        return DeedRecord.newBuilder()
                .setNumber(historyRecord.number())
                .setRevision(historyRecord.revision())
                .setWallMillis(historyRecord.wallMillis())
                .setKey(SharedTypesCodec.toProto(historyRecord.key()))
                .setReason(historyRecord.reason().number())
                .setCaller(historyRecord.caller())
                .setUser(historyRecord.user())
                .setAddress(historyRecord.address())
                .setDetail(historyRecord.detail())
                .setZone(historyRecord.trace().zone())
                .setEndpoint(historyRecord.trace().endpoint())
                .setLost(historyRecord.trace().lost())
                .setLeaseExpired(historyRecord.trace().leaseExpired())
                .setDetectionMillis(historyRecord.trace().detectionMillis())
                .setCrashed(historyRecord.trace().crashed())
                .build();
    }

    static ChangeHistoryRecord historyRecord(DeedRecord proto, ValueInterner shared) {
        rejectUnknown(proto);
        require(proto.hasKey(), proto, "key");
        InstanceKey key = SharedTypesCodec.key(proto.getKey());
        return new ChangeHistoryRecord(
                proto.getNumber(),
                proto.getRevision(),
                proto.getWallMillis(),
                InstanceKey.of(
                        shared.text(key.service().namespace()),
                        shared.text(key.service().service()),
                        key.instanceId()),
                reason(proto.getReason(), proto),
                shared.text(proto.getCaller()),
                shared.text(proto.getUser()),
                shared.text(proto.getAddress()),
                shared.text(proto.getDetail()),
                new InstanceTrace(
                        shared.text(proto.getZone()),
                        proto.getEndpoint(),
                        proto.getLost(),
                        proto.getLeaseExpired(),
                        proto.getDetectionMillis(),
                        proto.getCrashed()));
    }

    private static ChangeReason reason(int number, Message proto) {
        return byNumber(REASONS, ChangeReason::number, number, proto, "reason");
    }
}
