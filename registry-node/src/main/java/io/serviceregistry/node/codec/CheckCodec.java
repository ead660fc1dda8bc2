package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.byNumber;
import static io.serviceregistry.node.codec.DecodedFieldValidator.corrupt;
import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.text;

import com.google.protobuf.Message;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.proto.log.v1.Check;
import io.serviceregistry.proto.log.v1.Probe;
import java.util.ArrayList;
import java.util.List;

/** Converts health checks and their probes to and from protobuf. */
final class CheckCodec {
    private CheckCodec() {}

    static List<Check> toProto(List<HealthCheck> checks) {
        List<Check> all = new ArrayList<>(checks.size());
        for (HealthCheck check : checks) {
            var proto = Check.newBuilder()
                    .setName(text(check.name(), "check.name"))
                    .setStatusValue(check.status().number())
                    .setOutput(text(check.output(), "check.output"))
                    .setRemoveAfterMillis(check.removeAfterMillis())
                    .setSinceMillis(check.sinceMillis());
            if (check.probe() != null) {
                proto.setProbe(toProto(check.probe()));
            }
            all.add(proto.build());
        }
        return all;
    }

    static List<HealthCheck> checks(List<Check> all) {
        List<HealthCheck> checks = new ArrayList<>(all.size());
        for (Check proto : all) {
            rejectUnknown(proto);
            checks.add(new HealthCheck(
                    proto.getName(),
                    status(proto, proto.getStatusValue()),
                    proto.getOutput(),
                    proto.hasProbe() ? probe(proto.getProbe()) : null,
                    proto.getRemoveAfterMillis(),
                    proto.getSinceMillis()));
        }
        return checks;
    }

    static Probe toProto(ProbeSpec probe) {
        return Probe.newBuilder()
                .setKindValue(probe.kind().number())
                .setEndpoint(text(probe.endpoint(), "probe.endpoint"))
                .setPath(text(probe.path(), "probe.path"))
                .setMethod(text(probe.method(), "probe.method"))
                .addAllHeaders(SharedTypesCodec.toProto(probe.headers()))
                .addAllStatuses(probe.statuses())
                .setBodyContains(text(probe.bodyContains(), "probe.bodyContains"))
                .setSkipVerify(probe.skipVerify())
                .setIntervalMillis(probe.intervalMillis())
                .setTimeoutMillis(probe.timeoutMillis())
                .setSuccesses(probe.successes())
                .setFailures(probe.failures())
                .addAllConfinedTo(probe.confinedTo().stream()
                        .map(address -> text(address, "probe.confinedTo"))
                        .toList())
                .build();
    }

    static ProbeSpec probe(Probe proto) {
        rejectUnknown(proto);
        ProbeSpec.Kind kind = switch (proto.getKind()) {
            case PROBE_KIND_TCP -> ProbeSpec.Kind.TCP;
            case PROBE_KIND_HTTP -> ProbeSpec.Kind.HTTP;
            case PROBE_KIND_GRPC -> ProbeSpec.Kind.GRPC;
            case PROBE_KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw corrupt(proto, "kind: " + proto.getKindValue() + " (expected: 1..3)");
        };
        return new ProbeSpec(
                kind,
                proto.getEndpoint(),
                proto.getPath(),
                proto.getMethod(),
                SharedTypesCodec.metadata(proto.getHeadersList()),
                proto.getStatusesList(),
                proto.getBodyContains(),
                proto.getSkipVerify(),
                proto.getIntervalMillis(),
                proto.getTimeoutMillis(),
                proto.getSuccesses(),
                proto.getFailures(),
                proto.getConfinedToList());
    }

    static CheckStatus status(Message where, int number) {
        return byNumber(CheckStatus.values(), CheckStatus::number, number, where, "status");
    }
}
