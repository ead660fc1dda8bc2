package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.Probe;
import io.serviceregistry.proto.v1.ProbeKind;
import java.time.Duration;

/** Converts health checks and their probes between protobuf and the public client types. */
final class ClientCheckMapper {
    private ClientCheckMapper() {}

    static io.serviceregistry.proto.v1.Check toWire(Check check) {
        var wire = io.serviceregistry.proto.v1.Check.newBuilder()
                .setName(check.name())
                .setStatus(EnumMappings.CHECK_STATUS.toWire(check.status()))
                .setOutput(check.output())
                .setRemoveAfterMillis(
                        check.removeAfter() == null ? 0 : check.removeAfter().toMillis())
                .setSinceMillis(check.sinceMillis());
        if (check.probe() != null) {
            wire.setProbe(toWire(check.probe()));
        }
        return wire.build();
    }

    private static io.serviceregistry.proto.v1.Probe toWire(Probe probe) {
        return io.serviceregistry.proto.v1.Probe.newBuilder()
                .setKind(EnumMappings.PROBE_KIND.toWire(probe.kind(), ProbeKind.PROBE_KIND_UNSPECIFIED))
                .setEndpoint(probe.endpoint())
                .setPath(probe.path())
                .setMethod(probe.method())
                .putAllHeaders(probe.headers())
                .addAllStatuses(probe.statuses())
                .setBodyContains(probe.bodyContains())
                .setSkipVerify(probe.skipVerify())
                .setIntervalMillis(probe.interval().toMillis())
                .setTimeoutMillis(probe.timeout().toMillis())
                .setSuccesses(probe.successes())
                .setFailures(probe.failures())
                .build();
    }

    static Check check(io.serviceregistry.proto.v1.Check wire) {
        return new Check(
                wire.getName(),
                wire.hasProbe() && wire.getStatusValue() == 0
                        ? CheckStatus.CRITICAL
                        : EnumMappings.CHECK_STATUS.toPublic(wire.getStatus()),
                wire.getOutput(),
                wire.hasProbe() ? probe(wire.getProbe()) : null,
                wire.getRemoveAfterMillis() > 0 ? Duration.ofMillis(wire.getRemoveAfterMillis()) : null,
                wire.getSinceMillis());
    }

    private static Probe probe(io.serviceregistry.proto.v1.Probe wire) {
        return new Probe(
                EnumMappings.PROBE_KIND.toPublic(wire.getKind()),
                wire.getEndpoint(),
                wire.getPath(),
                wire.getMethod(),
                wire.getHeadersMap(),
                wire.getStatusesList(),
                wire.getBodyContains(),
                wire.getSkipVerify(),
                Duration.ofMillis(wire.getIntervalMillis()),
                Duration.ofMillis(wire.getTimeoutMillis()),
                wire.getSuccesses(),
                wire.getFailures());
    }
}
