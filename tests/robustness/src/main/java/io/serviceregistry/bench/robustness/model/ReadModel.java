package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.LeaseRecord;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.Check;
import io.serviceregistry.proto.v1.CheckStatus;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.Override;
import io.serviceregistry.proto.v1.Probe;
import io.serviceregistry.proto.v1.ReportedStatus;
import io.serviceregistry.proto.v1.ServiceKey;
import io.serviceregistry.proto.v1.ZoneKey;
import java.util.Comparator;
import java.util.Optional;

/** Models how reads present instances in the public API, including their effective status, as specified in docs/internals/model.md. */
record ReadModel(ModelState state, SelfPreservationModel preservation) {

    /** Returns the public view of an instance, without the lease fields that every renewal changes. */
    Instance withoutLease(InstanceRecord instance) {
        Optional<ModelStatusOverride> candidate = effectiveOverride(instance);
        boolean lapsed = instance.hasLapsedAtMillis();
        EffectiveStatus statusIfAlive = statusIfAlive(instance, candidate);
        boolean held = isHeld(instance);
        EffectiveStatus status = lapsed ? EffectiveStatus.EFFECTIVE_STATUS_LAPSED : statusIfAlive;
        Instance.Builder builder = Instance.newBuilder()
                .setSpec(spec(instance.getSpec()))
                .setLeaseId(instance.getLeaseId())
                .setStatus(status)
                .setHeld(held)
                .setHealthy(isHealthy(held ? statusIfAlive : status))
                .setRegisteredRevision(instance.getRegisteredRevision())
                .setModifiedRevision(instance.getModifiedRevision())
                .setRegisteredAtMillis(instance.getRegisteredAtMillis())
                .setModifiedAtMillis(instance.getModifiedAtMillis())
                .setReason(ChangeReason.forNumber(instance.getReason()))
                .setLapses(instance.getLapses());
        if (instance.getOverriddenWeight() != 0) {
            builder.setDeclaredWeight(instance.getSpec().getWeight())
                    .getSpecBuilder()
                    .setWeight(instance.getOverriddenWeight());
        }
        if (instance.getWarmupMillis() != 0) {
            builder.getWarmupBuilder()
                    .setStartedAtMillis(instance.getWarmupStartedAtMillis())
                    .setDurationMillis(instance.getWarmupMillis());
        }
        candidate.ifPresent(effectiveOverride -> builder.setOverride(override(effectiveOverride)));
        return builder.build();
    }

    /** Returns the public view of an instance, including its renewal count and remaining lease time. */
    Instance withLease(InstanceRecord instance) {
        Instance.Builder builder = withoutLease(instance).toBuilder();
        LeaseRecord lease = state.leases.get(instance.getLeaseId());
        if (lease != null) {
            builder.setRenewals(lease.getRenewals());
            if (lease.hasDeadlineMillis() && !instance.hasLapsedAtMillis()) {
                builder.setLeaseRemainingMillis(Math.max(0, state.expiresAt(lease) - state.nowMillis));
            }
        }
        return builder.build();
    }

    boolean isHeld(InstanceRecord instance) {
        return instance.hasLapsedAtMillis() && preservation.preserves(instance);
    }

    static boolean isHealthy(EffectiveStatus status) {
        return status == EffectiveStatus.EFFECTIVE_STATUS_UP || status == EffectiveStatus.EFFECTIVE_STATUS_WARN;
    }

    Optional<ModelStatusOverride> effectiveOverride(InstanceRecord instance) {
        return state.overrides.values().stream()
                .filter(candidate -> candidate.covers(instance.getSpec()))
                .max(Comparator.comparing((ModelStatusOverride candidate) -> ofStatus(candidate.status()))
                        .thenComparing(ModelStatusOverride::scope, Comparator.reverseOrder()))
                .filter(stored -> !WeightModel.isWithoutShare(instance) || !isHealthy(ofStatus(stored.status())))
                .or(() -> Optional.of(ModelStatusOverride.NO_SHARE)
                        .filter(drain -> WeightModel.isWithoutShare(instance)));
    }

    static EffectiveStatus statusIfAlive(InstanceRecord instance, Optional<ModelStatusOverride> candidate) {
        EffectiveStatus own = ownStatus(instance.getSpec());
        EffectiveStatus wanted = candidate.map(each -> ofStatus(each.status())).orElse(own);
        return wanted.compareTo(own) > 0 ? wanted : own;
    }

    private static EffectiveStatus ownStatus(io.serviceregistry.proto.log.v1.InstanceSpec spec) {
        if (has(spec, CheckStatus.CHECK_STATUS_CRITICAL)) {
            return EffectiveStatus.EFFECTIVE_STATUS_DOWN;
        }
        EffectiveStatus reported = ofStatus(spec.getStatus());
        return reported == EffectiveStatus.EFFECTIVE_STATUS_UP && has(spec, CheckStatus.CHECK_STATUS_WARNING)
                ? EffectiveStatus.EFFECTIVE_STATUS_WARN
                : reported;
    }

    private static boolean has(io.serviceregistry.proto.log.v1.InstanceSpec spec, CheckStatus status) {
        return spec.getChecksList().stream().anyMatch(check -> check.getStatusValue() == status.getNumber());
    }

    /** Maps a logged status to the public enum, whose constants are declared from best to worst. */
    private static EffectiveStatus ofStatus(io.serviceregistry.proto.log.v1.Status status) {
        return switch (status) {
            case STATUS_STARTING -> EffectiveStatus.EFFECTIVE_STATUS_STARTING;
            case STATUS_UP -> EffectiveStatus.EFFECTIVE_STATUS_UP;
            case STATUS_DOWN -> EffectiveStatus.EFFECTIVE_STATUS_DOWN;
            case STATUS_OUT_OF_SERVICE -> EffectiveStatus.EFFECTIVE_STATUS_OUT_OF_SERVICE;
            case STATUS_DRAINING -> EffectiveStatus.EFFECTIVE_STATUS_DRAINING;
            case STATUS_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalArgumentException("status: " + status + " (expected: one that is known)");
        };
    }

    private static InstanceSpec spec(io.serviceregistry.proto.log.v1.InstanceSpec spec) {
        InstanceSpec.Builder builder = InstanceSpec.newBuilder()
                .setKey(ModelInstanceKey.of(spec.getKey()).toKey())
                .addAllTags(spec.getTagsList())
                .addAllExclusiveTags(spec.getExclusiveTagsList())
                .addAllWithheldTags(spec.getWithheldTagsList())
                .setZone(spec.getZone())
                .setWeight(spec.getWeight())
                .setStatus(ReportedStatus.forNumber(spec.getStatusValue()))
                .setLease(policy(spec));
        spec.getMetadataList().forEach(entry -> builder.putMetadata(entry.getKey(), entry.getValue()));
        for (var endpoint : spec.getEndpointsList()) {
            builder.addEndpointsBuilder().setName(endpoint.getName()).setUri(endpoint.getUri());
        }
        spec.getChecksList().forEach(check -> builder.addChecks(check(check)));
        return builder.build();
    }

    private static Check check(io.serviceregistry.proto.log.v1.Check check) {
        Check.Builder builder = Check.newBuilder()
                .setName(check.getName())
                .setStatus(CheckStatus.forNumber(check.getStatusValue()))
                .setOutput(check.getOutput())
                .setRemoveAfterMillis(check.getRemoveAfterMillis())
                .setSinceMillis(check.getSinceMillis());
        if (check.hasProbe()) {
            builder.setProbe(probe(check.getProbe()));
        }
        return builder.build();
    }

    private static Probe probe(io.serviceregistry.proto.log.v1.Probe probe) {
        Probe.Builder builder = Probe.newBuilder()
                .setKindValue(probe.getKindValue())
                .setEndpoint(probe.getEndpoint())
                .setPath(probe.getPath())
                .setMethod(probe.getMethod())
                .setBodyContains(probe.getBodyContains())
                .setSkipVerify(probe.getSkipVerify())
                .setIntervalMillis(probe.getIntervalMillis())
                .setTimeoutMillis(probe.getTimeoutMillis())
                .setSuccesses(probe.getSuccesses())
                .setFailures(probe.getFailures())
                .addAllStatuses(probe.getStatusesList());
        probe.getHeadersList().forEach(header -> builder.putHeaders(header.getKey(), HealthCheckModel.HIDDEN));
        return builder.build();
    }

    private static LeasePolicy.Builder policy(io.serviceregistry.proto.log.v1.InstanceSpec spec) {
        LeasePolicy.Builder policy = LeasePolicy.newBuilder();
        if (spec.getTtlMillis() == 0) {
            policy.setNoTtl(true);
        } else {
            policy.setTtlMillis(spec.getTtlMillis());
        }
        return spec.hasRemoveAfterMillis()
                ? policy.setRemoveAfterMillis(spec.getRemoveAfterMillis())
                : policy.setNeverRemove(true);
    }

    private static Override override(ModelStatusOverride candidate) {
        Override.Builder builder = Override.newBuilder()
                .setStatus(ofStatus(candidate.status()))
                .setReason(candidate.reason())
                .setOwner(candidate.owner())
                .setSetBy(candidate.setBy())
                .setExpiresAtMillis(candidate.expiresAtMillis());
        if (candidate.equals(ModelStatusOverride.NO_SHARE)) {
            return builder.setFromShare(true).build();
        }
        ModelOverrideScope scope = candidate.scope();
        switch (scope.kind()) {
            case INSTANCE ->
                builder.setInstance(InstanceKey.newBuilder()
                        .setNamespace(scope.namespace())
                        .setService(scope.name())
                        .setInstanceId(scope.id()));
            case SERVICE ->
                builder.setService(
                        ServiceKey.newBuilder().setNamespace(scope.namespace()).setService(scope.name()));
            case ZONE ->
                builder.setZone(
                        ZoneKey.newBuilder().setNamespace(scope.namespace()).setZone(scope.name()));
            case GROUP ->
                builder.getGroupBuilder()
                        .setNamespace(scope.namespace().replace("*", ""))
                        .setAllNamespaces(scope.namespace().equals("*"))
                        .setService(scope.name())
                        .setZone(scope.group().getZone())
                        .setHost(scope.group().getHost())
                        .setSelector(scope.group().getSelector());
        }
        return builder.build();
    }
}
