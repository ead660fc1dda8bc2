package io.serviceregistry.node.api.message;

import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.ExclusiveTags;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.ProbeKind;
import io.serviceregistry.proto.v1.ReportedStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts instance specs and their health checks to and from the messages of the public API. */
public final class InstanceSpecProtoMapper {
    private static final Map<ReportedStatus, DeclaredInstanceStatus> STATUSES =
            ProtoEnumMapper.fromSchema(DeclaredInstanceStatus.class, ReportedStatus.class, "REPORTED_STATUS_");
    public static final Map<io.serviceregistry.proto.v1.CheckStatus, CheckStatus> CHECK_STATUSES =
            ProtoEnumMapper.fromSchema(
                    CheckStatus.class, io.serviceregistry.proto.v1.CheckStatus.class, "CHECK_STATUS_");
    private static final Map<ProbeKind, ProbeSpec.Kind> PROBE_KINDS =
            ProtoEnumMapper.fromSchema(ProbeSpec.Kind.class, ProbeKind.class, "PROBE_KIND_");
    private static final Map<DeclaredInstanceStatus, ReportedStatus> REPORTED =
            ProtoEnumMapper.toSchema(DeclaredInstanceStatus.class, ReportedStatus.class, "REPORTED_STATUS_");
    private static final Map<CheckStatus, io.serviceregistry.proto.v1.CheckStatus> CHECKS =
            ProtoEnumMapper.toSchema(CheckStatus.class, io.serviceregistry.proto.v1.CheckStatus.class, "CHECK_STATUS_");
    private static final Map<ProbeSpec.Kind, ProbeKind> SCHEMA_PROBE_KINDS =
            ProtoEnumMapper.toSchema(ProbeSpec.Kind.class, ProbeKind.class, "PROBE_KIND_");

    private InstanceSpecProtoMapper() {}

    /** Converts a submitted spec, and applies the defaults of the public API. The result must still be validated. */
    public static InstanceSpec.Builder fromSchema(String path, io.serviceregistry.proto.v1.InstanceSpec spec) {
        return InstanceSpec.builder(RequestFields.key(path + ".key", spec.hasKey(), spec.getKey()))
                .endpoints(spec.getEndpointsList().stream()
                        .map(endpoint -> new Endpoint(endpoint.getName(), endpoint.getUri()))
                        .toList())
                .metadata(new TreeMap<>(spec.getMetadataMap()))
                .tags(spec.getTagsList())
                .exclusive(ExclusiveTags.of(spec.getExclusiveTagsList(), spec.getWithheldTagsList()))
                .zone(spec.getZone())
                .weight(spec.getWeight() == 0 ? InstanceSpec.DEFAULT_WEIGHT : spec.getWeight())
                .status(Objects.requireNonNullElse(
                        status(path + ".status", spec.getStatus(), spec.getStatusValue()), DeclaredInstanceStatus.UP))
                .checks(checks(path + ".checks", spec.getChecksList()))
                .ttlMillis(ttlMillis(path + ".lease", spec.getLease()))
                .removeAfterMillis(removeAfterMillis(path + ".lease", spec.getLease()));
    }

    /** Validates an explicit TTL here, because a spec could not tell 0 from {@code NO_TTL}. */
    private static long ttlMillis(String path, LeasePolicy lease) {
        if (lease.hasNoTtl()) {
            RequestFields.requireTrue(path + ".no_ttl", lease.getNoTtl());
            return InstanceSpec.NO_TTL;
        }
        return lease.hasTtlMillis()
                ? InstanceValidator.ttlMillis(path, lease.getTtlMillis())
                : InstanceValidator.DEFAULT_TTL_MILLIS;
    }

    /** Validates an explicit removal delay here, because a spec could not tell 2^64 - 1 from {@code NEVER_REMOVE}. */
    private static long removeAfterMillis(String path, LeasePolicy lease) {
        if (lease.hasNeverRemove()) {
            RequestFields.requireTrue(path + ".never_remove", lease.getNeverRemove());
            return InstanceSpec.NEVER_REMOVE;
        }
        return lease.hasRemoveAfterMillis()
                ? InstanceValidator.removeAfterMillis(path, lease.getRemoveAfterMillis())
                : InstanceValidator.DEFAULT_REMOVE_AFTER_MILLIS;
    }

    public static List<HealthCheck> checks(String path, List<io.serviceregistry.proto.v1.Check> checks) {
        List<HealthCheck> mapped = new ArrayList<>(checks.size());
        for (int i = 0; i < checks.size(); i++) {
            io.serviceregistry.proto.v1.Check check = checks.get(i);
            String field = path + '[' + i + ']';
            CheckStatus status = check.hasProbe() && check.getStatusValue() == 0
                    ? CheckStatus.CRITICAL
                    : RequestFields.requireKnown(
                            field + ".status", CHECK_STATUSES, check.getStatus(), check.getStatusValue());
            mapped.add(new HealthCheck(
                    check.getName(),
                    status,
                    check.getOutput(),
                    check.hasProbe() ? probe(field + ".probe", check.getProbe()) : null,
                    check.getRemoveAfterMillis(),
                    HealthCheck.NO_TIMESTAMP));
        }
        return mapped;
    }

    public static ProbeSpec probe(String path, io.serviceregistry.proto.v1.Probe probe) {
        return new ProbeSpec(
                RequestFields.requireKnown(path + ".kind", PROBE_KINDS, probe.getKind(), probe.getKindValue()),
                probe.getEndpoint(),
                probe.getPath(),
                probe.getMethod(),
                new TreeMap<>(probe.getHeadersMap()),
                probe.getStatusesList(),
                probe.getBodyContains(),
                probe.getSkipVerify(),
                probe.getIntervalMillis(),
                probe.getTimeoutMillis(),
                probe.getSuccesses(),
                probe.getFailures());
    }

    public static @Nullable DeclaredInstanceStatus status(String field, ReportedStatus status, int number) {
        return number == 0 ? null : RequestFields.requireKnown(field, STATUSES, status, number);
    }

    public static io.serviceregistry.proto.v1.InstanceSpec toSchema(InstanceSpec spec) {
        io.serviceregistry.proto.v1.InstanceSpec.Builder mapped = io.serviceregistry.proto.v1.InstanceSpec.newBuilder()
                .setKey(InstanceProtoMapper.key(spec.key()))
                .putAllMetadata(spec.metadata())
                .addAllTags(spec.tags())
                .setZone(spec.zone())
                .setWeight(spec.weight())
                .setStatus(ProtoEnumMapper.of(REPORTED, spec.status()))
                .setLease(lease(spec));
        spec.endpoints()
                .forEach(endpoint -> mapped.addEndpoints(io.serviceregistry.proto.v1.Endpoint.newBuilder()
                        .setName(endpoint.name())
                        .setUri(endpoint.uri())));
        if (!spec.exclusive().isEmpty()) {
            mapped.addAllExclusiveTags(spec.exclusive().claimed())
                    .addAllWithheldTags(spec.exclusive().withheld());
        }
        spec.checks().forEach(check -> mapped.addChecks(check(check)));
        return mapped.build();
    }

    private static LeasePolicy lease(InstanceSpec spec) {
        LeasePolicy.Builder lease = LeasePolicy.newBuilder();
        if (spec.ttlMillis() == InstanceSpec.NO_TTL) {
            lease.setNoTtl(true);
        } else {
            lease.setTtlMillis(spec.ttlMillis());
        }
        if (spec.removeAfterMillis() == InstanceSpec.NEVER_REMOVE) {
            lease.setNeverRemove(true);
        } else {
            lease.setRemoveAfterMillis(spec.removeAfterMillis());
        }
        return lease.build();
    }

    private static io.serviceregistry.proto.v1.Check check(HealthCheck check) {
        io.serviceregistry.proto.v1.Check.Builder mapped = io.serviceregistry.proto.v1.Check.newBuilder()
                .setName(check.name())
                .setStatus(ProtoEnumMapper.of(CHECKS, check.status()))
                .setOutput(check.output())
                .setRemoveAfterMillis(check.removeAfterMillis())
                .setSinceMillis(check.sinceMillis());
        if (check.probe() != null) {
            mapped.setProbe(probe(check.probe().withoutSecrets()));
        }
        return mapped.build();
    }

    private static io.serviceregistry.proto.v1.Probe probe(ProbeSpec probe) {
        return io.serviceregistry.proto.v1.Probe.newBuilder()
                .setKind(ProtoEnumMapper.of(SCHEMA_PROBE_KINDS, probe.kind()))
                .setEndpoint(probe.endpoint())
                .setPath(probe.path())
                .setMethod(probe.method())
                .putAllHeaders(probe.headers())
                .addAllStatuses(probe.statuses())
                .setBodyContains(probe.bodyContains())
                .setSkipVerify(probe.skipVerify())
                .setIntervalMillis(probe.intervalMillis())
                .setTimeoutMillis(probe.timeoutMillis())
                .setSuccesses(probe.successes())
                .setFailures(probe.failures())
                .build();
    }
}
