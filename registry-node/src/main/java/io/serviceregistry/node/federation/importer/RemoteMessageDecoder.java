package io.serviceregistry.node.federation.importer;

import io.serviceregistry.internal.WarmupSyntax;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.api.message.InstanceSpecProtoMapper;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightState;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.node.mirror.MirrorImportException;
import io.serviceregistry.node.mirror.RemotePosition;
import io.serviceregistry.proto.v1.Check;
import io.serviceregistry.proto.v1.CheckStatus;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.ProbeKind;
import io.serviceregistry.proto.v1.ReportedStatus;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Converts the messages of a remote to core types. It validates them like local registrations, so that every protocol can serve a mirrored
 * instance as safely as a local one. All methods throw {@link MirrorImportException} for an invalid message.
 */
final class RemoteMessageDecoder {
    /** Maximum revision or time. It is far above any real value, and leaves room for arithmetic. */
    private static final long MAX_NUMBER = 1L << 62;

    private static final Map<io.serviceregistry.proto.v1.ChangeReason, ChangeReason> REASONS =
            ProtoEnumMapper.fromSchema(
                    ChangeReason.class, io.serviceregistry.proto.v1.ChangeReason.class, "CHANGE_REASON_");

    private RemoteMessageDecoder() {}

    static RemotePosition position(ResponseHeader header) {
        return validated(() -> new RemotePosition(
                FieldValidator.name("header.cluster_id", header.getClusterId(), InstanceValidator.MAX_NAME_BYTES),
                number("header.founding_id", header.getFoundingId()),
                number("header.revision", header.getRevision()),
                number("header.registry_time_millis", header.getRegistryTimeMillis())));
    }

    static long revision(long revision) {
        return validated(() -> number("revision", revision));
    }

    static InstanceKey key(String namespace, io.serviceregistry.proto.v1.InstanceKey key) {
        return validated(() -> inNamespace(namespace, InstanceValidator.key("key", toKey(key))));
    }

    /** Converts a change reason. One that a later release has added counts as an update. */
    static ChangeReason reason(io.serviceregistry.proto.v1.ChangeReason reason) {
        return REASONS.getOrDefault(reason, ChangeReason.UPDATED);
    }

    static InstanceView instance(String namespace, io.serviceregistry.proto.v1.Instance received) {
        io.serviceregistry.proto.v1.Instance message = withKnownValues(received);
        return validated(() -> {
            InstanceSpec spec = spec(message.getSpec());
            inNamespace(namespace, spec.key());
            boolean expired = message.getStatus() == EffectiveStatus.EFFECTIVE_STATUS_LAPSED;
            long modifiedAtMillis = number("modified_at_millis", message.getModifiedAtMillis());
            InstanceView view = new InstanceView(
                    new Instance(
                            spec,
                            number("lease_id", message.getLeaseId()),
                            number("registered_revision", message.getRegisteredRevision()),
                            number("modified_revision", message.getModifiedRevision()),
                            number("registered_at_millis", message.getRegisteredAtMillis()),
                            modifiedAtMillis,
                            reason(message.getReason()),
                            (int) FieldValidator.number("lapses", message.getLapses(), 0, Integer.MAX_VALUE),
                            expired ? modifiedAtMillis : Instance.NOT_EXPIRED,
                            weighting(message),
                            0),
                    message.hasOverride() ? override(spec.key(), message.getOverride()) : null,
                    expired && message.getHeld());
            if (InstanceProtoMapper.status(view.status()) != message.getStatus()) {
                throw MirrorImportException.invalid("the status of an instance contradicts its other fields");
            }
            return view;
        });
    }

    /**
     * Replaces the enum values that a later release has added, so that one instance does not stop the mirror. An unknown status becomes the
     * worst one. A probe of an unknown kind is omitted, which is safe because only the remote runs it.
     */
    private static io.serviceregistry.proto.v1.Instance withKnownValues(io.serviceregistry.proto.v1.Instance received) {
        io.serviceregistry.proto.v1.Instance.Builder known = received.toBuilder();
        boolean down = received.getStatus() == EffectiveStatus.UNRECOGNIZED
                || received.getSpec().getStatus() == ReportedStatus.UNRECOGNIZED;
        if (down) {
            known.getSpecBuilder().setStatus(ReportedStatus.REPORTED_STATUS_DOWN);
        }
        if (received.getOverride().getStatus() == EffectiveStatus.UNRECOGNIZED) {
            known.getOverrideBuilder().setStatus(EffectiveStatus.EFFECTIVE_STATUS_DOWN);
            down = true;
        }
        for (int i = 0; i < received.getSpec().getChecksCount(); i++) {
            Check check = received.getSpec().getChecks(i);
            if (check.getStatus() == CheckStatus.UNRECOGNIZED) {
                known.getSpecBuilder().getChecksBuilder(i).setStatus(CheckStatus.CHECK_STATUS_CRITICAL);
                down = true;
            }
            if (check.getProbe().getKind() == ProbeKind.UNRECOGNIZED) {
                known.getSpecBuilder().getChecksBuilder(i).clearProbe();
            }
        }
        if (down && received.getStatus() != EffectiveStatus.EFFECTIVE_STATUS_LAPSED) {
            known.setStatus(EffectiveStatus.EFFECTIVE_STATUS_DOWN);
        }
        return known.build();
    }

    private static WeightState weighting(io.serviceregistry.proto.v1.Instance message) {
        return new WeightState(
                message.hasDeclaredWeight()
                        ? InstanceValidator.weight("declared_weight", message.getDeclaredWeight())
                        : null,
                number("warmup.started_at_millis", message.getWarmup().getStartedAtMillis()),
                Math.min(
                        WarmupSyntax.MAX_MILLIS,
                        number("warmup.duration_millis", message.getWarmup().getDurationMillis())));
    }

    private static InstanceSpec spec(io.serviceregistry.proto.v1.InstanceSpec message) {
        FieldValidator.count("spec.checks", message.getChecksCount(), InstanceValidator.MAX_CHECKS);
        InstanceSpec.Builder received = InstanceSpecProtoMapper.fromSchema("spec", message);
        List<HealthCheck> unchecked = received.checks();
        InstanceSpec spec = InstanceValidator.spec("spec", received.checks(List.of()));
        Map<String, HealthCheck> checks = new HashMap<>();
        for (int i = 0; i < unchecked.size(); i++) {
            HealthCheck check =
                    check(spec.key(), unchecked.get(i), message.getChecks(i).getSinceMillis());
            if (checks.put(check.name(), check) != null) {
                throw MirrorImportException.invalid("an instance has a health check twice");
            }
        }
        return checks.isEmpty() ? spec : spec.withChecks(List.copyOf(checks.values()));
    }

    /** Validates one check at a time, because checks that were added one by one may together exceed the limit of a registration. */
    private static HealthCheck check(InstanceKey key, HealthCheck check, long sinceMillis) {
        ProbeSpec received = check.probe();
        // The placeholders of hidden header values may be longer than the values, and so exceed the size limit.
        ProbeSpec probe = InstanceValidator.report(new ReportCheck(
                        key,
                        0,
                        check.name(),
                        check.status(),
                        check.output(),
                        received == null ? null : received.withHeaderValues("")))
                .probe();
        return new HealthCheck(
                check.name(),
                check.status(),
                check.output(),
                probe == null ? null : probe.withoutSecrets(),
                InstanceValidator.removeAfterMillis("spec.checks", check.removeAfterMillis()),
                number("spec.checks.since_millis", sinceMillis));
    }

    private static StatusOverride override(InstanceKey instance, io.serviceregistry.proto.v1.Override message) {
        OverrideScope scope = switch (message.getScopeCase()) {
            case INSTANCE -> OverrideScope.of(toKey(message.getInstance()));
            case SERVICE ->
                OverrideScope.of(new ServiceKey(
                        message.getService().getNamespace(),
                        message.getService().getService()));
            case ZONE ->
                OverrideScope.of(new ZoneKey(
                        message.getZone().getNamespace(), message.getZone().getZone()));
            case GROUP, SCOPE_NOT_SET -> OverrideScope.of(instance);
        };
        DeclaredInstanceStatus status = switch (message.getStatus()) {
            case EFFECTIVE_STATUS_DRAINING -> DeclaredInstanceStatus.DRAINING;
            case EFFECTIVE_STATUS_OUT_OF_SERVICE -> DeclaredInstanceStatus.OUT_OF_SERVICE;
            case EFFECTIVE_STATUS_DOWN -> DeclaredInstanceStatus.DOWN;
            default -> throw MirrorImportException.invalid("an override has an invalid status");
        };
        return new StatusOverride(
                InstanceValidator.scope(scope),
                status,
                FieldValidator.text("override.reason", message.getReason(), InstanceValidator.MAX_NAME_BYTES),
                FieldValidator.text("override.owner", message.getOwner(), InstanceValidator.MAX_NAME_BYTES),
                number("override.expires_at_millis", message.getExpiresAtMillis()));
    }

    private static InstanceKey toKey(io.serviceregistry.proto.v1.InstanceKey key) {
        return InstanceKey.of(key.getNamespace(), key.getService(), key.getInstanceId());
    }

    private static InstanceKey inNamespace(String namespace, InstanceKey key) {
        if (!key.service().namespace().equals(namespace)) {
            throw MirrorImportException.invalid("an instance belongs to another namespace");
        }
        return key;
    }

    private static long number(String field, long value) {
        return FieldValidator.number(field, value, 0, MAX_NUMBER);
    }

    private static <T> T validated(Supplier<T> conversion) {
        try {
            return conversion.get();
        } catch (FieldValidationException e) {
            throw MirrorImportException.invalid(e.field() + " is invalid"); // the value is unchecked text
        }
    }
}
