package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.StatusOverride;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.Override;
import java.util.List;

/** Converts instances back to protobuf for the view cache file. Values that this library does not recognize are lost. */
public final class InstanceProtoEncoder {

    private InstanceProtoEncoder() {}

    /** Converts an instance to protobuf, without the fields that change on each renewal, and without the warm-up, whose clock cannot be saved. */
    public static io.serviceregistry.proto.v1.Instance of(Instance instance) {
        var wire = io.serviceregistry.proto.v1.Instance.newBuilder()
                .setSpec(ClientInstanceMapper.toWire(sendable(instance.spec())))
                .setLeaseId(instance.leaseId())
                .setStatus(effective(instance.status()))
                .setHeld(instance.held())
                .setHealthy(instance.healthy())
                .setRegisteredRevision(instance.registeredRevision())
                .setModifiedRevision(instance.modifiedRevision())
                .setRegisteredAtMillis(instance.registeredAtMillis())
                .setModifiedAtMillis(instance.modifiedAtMillis())
                .setReason(EnumMappings.CHANGE_REASON.toWire(instance.reason(), ChangeReason.CHANGE_REASON_UNSPECIFIED))
                .setLapses(instance.lapses());
        if (instance.declaredWeight() != 0) {
            wire.setDeclaredWeight(instance.declaredWeight());
        }
        StatusOverride override = instance.override();
        if (override != null) {
            wire.setOverride(scope(override.scope())
                    .setStatus(effective(override.status()))
                    .setReason(override.reason())
                    .setOwner(override.owner())
                    .setSetBy(override.setBy())
                    .setExpiresAtMillis(override.expiresAtMillis()));
        }
        return wire.build();
    }

    private static Override.Builder scope(OverrideScope scope) {
        Override.Builder wire = Override.newBuilder();
        if (scope instanceof OverrideScope.OfService on) {
            return wire.setService(ClientRequestMapper.service(on));
        }
        if (scope instanceof OverrideScope.OfZone on) {
            return wire.setZone(ClientRequestMapper.zone(on));
        }
        return wire.setInstance(ClientRequestMapper.key(((OverrideScope.OfInstance) scope).key()));
    }

    private static InstanceSpec sendable(InstanceSpec spec) {
        List<Check> known = spec.checks().stream()
                .filter(check -> check.status() != CheckStatus.UNRECOGNIZED)
                .toList();
        return spec.status() == ReportedStatus.UNRECOGNIZED
                ? spec.withStatus(ReportedStatus.DOWN).withChecks(known)
                : spec.withChecks(known);
    }

    private static EffectiveStatus effective(io.serviceregistry.client.EffectiveStatus status) {
        return EnumMappings.EFFECTIVE_STATUS.toWire(status, EffectiveStatus.EFFECTIVE_STATUS_UNSPECIFIED);
    }
}
