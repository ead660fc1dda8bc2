package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.StatusOverride;
import io.serviceregistry.client.Warmup;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Converts protobuf instances to the public client types, and instance specs in both directions. */
public final class ClientInstanceMapper {

    private ClientInstanceMapper() {}

    public static Instance instance(io.serviceregistry.proto.v1.Instance wire) {
        return new Instance(
                spec(wire.getSpec()),
                wire.getLeaseId(),
                EnumMappings.EFFECTIVE_STATUS.toPublic(wire.getStatus()),
                wire.getHeld(),
                wire.getHealthy(),
                wire.hasOverride() ? overrideOn(wire) : null,
                wire.getRegisteredRevision(),
                wire.getModifiedRevision(),
                wire.getRegisteredAtMillis(),
                wire.getModifiedAtMillis(),
                EnumMappings.CHANGE_REASON.toPublic(wire.getReason()),
                wire.getLapses(),
                wire.getRenewals(),
                wire.hasLeaseRemainingMillis() ? Duration.ofMillis(wire.getLeaseRemainingMillis()) : null,
                wire.getDeclaredWeight(),
                warmup(wire));
    }

    private static @Nullable Warmup warmup(io.serviceregistry.proto.v1.Instance wire) {
        var warmup = wire.getWarmup();
        return warmup.getDurationMillis() <= 0
                ? null
                : new Warmup(
                        warmup.getStartedAtMillis(),
                        Duration.ofMillis(warmup.getDurationMillis()),
                        clockFrom(wire.getModifiedAtMillis()));
    }

    /** Advances the warm-up of an instance to the time of the response that contained it. A change event needs no such correction. */
    public static Instance asOf(ResponseHeader header, Instance instance) {
        Warmup warmup = instance.warmup();
        if (warmup == null) {
            return instance;
        }
        long nowMillis = Math.max(header.getRegistryTimeMillis(), instance.modifiedAtMillis());
        return instance.withWarmup(new Warmup(warmup.startedAtMillis(), warmup.duration(), clockFrom(nowMillis)));
    }

    private static LongSupplier clockFrom(long registryTimeMillis) {
        long receivedNanos = System.nanoTime();
        return () -> registryTimeMillis + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - receivedNanos);
    }

    static InstanceKey key(io.serviceregistry.proto.v1.InstanceKey wire) {
        return new InstanceKey(wire.getNamespace(), wire.getService(), wire.getInstanceId());
    }

    public static InstanceSpec spec(io.serviceregistry.proto.v1.InstanceSpec wire) {
        return new InstanceSpec(
                key(wire.getKey()),
                wire.getEndpointsList().stream()
                        .map(endpoint -> new Endpoint(endpoint.getName(), endpoint.getUri()))
                        .toList(),
                wire.getMetadataMap(),
                new LinkedHashSet<>(wire.getTagsList()),
                wire.getZone(),
                wire.getWeight() == 0 ? InstanceSpec.DEFAULT_WEIGHT : wire.getWeight(),
                EnumMappings.REPORTED_STATUS.toPublic(wire.getStatus()),
                wire.getChecksList().stream().map(ClientCheckMapper::check).toList(),
                lease(wire.getLease()),
                new LinkedHashSet<>(wire.getExclusiveTagsList()),
                new LinkedHashSet<>(wire.getWithheldTagsList()));
    }

    public static io.serviceregistry.proto.v1.InstanceSpec toWire(InstanceSpec spec) {
        var wire = io.serviceregistry.proto.v1.InstanceSpec.newBuilder()
                .setKey(ClientRequestMapper.key(spec.key()))
                .putAllMetadata(spec.metadata())
                .addAllTags(spec.tags())
                .addAllExclusiveTags(spec.exclusiveTags())
                .addAllWithheldTags(spec.withheldTags())
                .setZone(spec.zone())
                .setWeight(spec.weight())
                .setStatus(EnumMappings.REPORTED_STATUS.toWire(spec.status()))
                .setLease(toWire(spec.lease()));
        for (Endpoint endpoint : spec.endpoints()) {
            wire.addEndpoints(io.serviceregistry.proto.v1.Endpoint.newBuilder()
                    .setName(endpoint.name())
                    .setUri(endpoint.uri()));
        }
        spec.checks().forEach(check -> wire.addChecks(ClientCheckMapper.toWire(check)));
        return wire.build();
    }

    private static io.serviceregistry.proto.v1.LeasePolicy toWire(LeasePolicy lease) {
        var wire = io.serviceregistry.proto.v1.LeasePolicy.newBuilder();
        if (lease.ttl() == null) {
            wire.setNoTtl(true);
        } else {
            wire.setTtlMillis(lease.ttl().toMillis());
        }
        if (lease.removeAfter() == null) {
            wire.setNeverRemove(true);
        } else {
            wire.setRemoveAfterMillis(lease.removeAfter().toMillis());
        }
        return wire.build();
    }

    private static LeasePolicy lease(io.serviceregistry.proto.v1.LeasePolicy wire) {
        Duration ttl = switch (wire.getTtlCase()) {
            case TTL_MILLIS -> Duration.ofMillis(wire.getTtlMillis());
            case NO_TTL -> null;
            case TTL_NOT_SET -> LeasePolicy.DEFAULT.ttl();
        };
        Duration removeAfter = switch (wire.getRemovalCase()) {
            case REMOVE_AFTER_MILLIS -> Duration.ofMillis(wire.getRemoveAfterMillis());
            case NEVER_REMOVE -> null;
            case REMOVAL_NOT_SET -> LeasePolicy.DEFAULT.removeAfter();
        };
        return new LeasePolicy(ttl, removeAfter);
    }

    /** Converts a status override. If a group or an unrecognized scope drains the instance, its scope is the instance. */
    private static StatusOverride overrideOn(io.serviceregistry.proto.v1.Instance wire) {
        var override = wire.getOverride();
        OverrideScope scope = scope(override)
                .orElseGet(() -> OverrideScope.instance(key(wire.getSpec().getKey())));
        return new StatusOverride(
                scope,
                EnumMappings.EFFECTIVE_STATUS.toPublic(override.getStatus()),
                override.getReason(),
                override.getOwner(),
                override.getExpiresAtMillis(),
                override.getSetBy());
    }

    /** Returns the scope of a status override, or empty if it is unset or this library does not recognize it. */
    private static Optional<OverrideScope> scope(io.serviceregistry.proto.v1.Override wire) {
        return switch (wire.getScopeCase()) {
            case INSTANCE -> Optional.of(OverrideScope.instance(key(wire.getInstance())));
            case SERVICE ->
                Optional.of(OverrideScope.service(
                        wire.getService().getNamespace(), wire.getService().getService()));
            case ZONE ->
                Optional.of(OverrideScope.zone(
                        wire.getZone().getNamespace(), wire.getZone().getZone()));
            case GROUP, SCOPE_NOT_SET -> Optional.empty();
        };
    }
}
