package io.serviceregistry.node.codec;

import com.google.protobuf.Message;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.catalog.command.RemoveCritical;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import java.util.ArrayList;
import java.util.List;

/** Converts health checks, probes and their commands to and from protobuf. */
final class CheckCodec {
    private CheckCodec() {}

    static List<io.serviceregistry.proto.log.v1.Check> toProto(List<HealthCheck> checks) {
        List<io.serviceregistry.proto.log.v1.Check> all = new ArrayList<>(checks.size());
        for (HealthCheck check : checks) {
            io.serviceregistry.proto.log.v1.Check.Builder proto = io.serviceregistry.proto.log.v1.Check.newBuilder()
                    .setName(FieldChecks.text(check.name(), "check.name"))
                    .setStatusValue(check.status().number())
                    .setOutput(FieldChecks.text(check.output(), "check.output"))
                    .setRemoveAfterMillis(check.removeAfterMillis())
                    .setSinceMillis(check.sinceMillis());
            if (check.probe() != null) {
                proto.setProbe(toProto(check.probe()));
            }
            all.add(proto.build());
        }
        return all;
    }

    static List<HealthCheck> checks(List<io.serviceregistry.proto.log.v1.Check> all) {
        List<HealthCheck> checks = new ArrayList<>(all.size());
        for (io.serviceregistry.proto.log.v1.Check proto : all) {
            FieldChecks.rejectUnknown(proto);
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

    static io.serviceregistry.proto.log.v1.ReportCheck toProto(ReportCheck command) {
        io.serviceregistry.proto.log.v1.ReportCheck.Builder proto =
                io.serviceregistry.proto.log.v1.ReportCheck.newBuilder()
                        .setKey(ModelCodec.toProto(command.key()))
                        .setLeaseId(command.leaseId())
                        .setName(FieldChecks.text(command.name(), "name"))
                        .setStatusValue(command.status().number())
                        .setOutput(FieldChecks.text(command.output(), "output"));
        if (command.probe() != null) {
            proto.setProbe(toProto(command.probe()));
        }
        return proto.build();
    }

    static ReportCheck reportCheck(io.serviceregistry.proto.log.v1.ReportCheck proto) {
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasKey(), proto, "key");
        return new ReportCheck(
                ModelCodec.key(proto.getKey()),
                proto.getLeaseId(),
                proto.getName(),
                status(proto, proto.getStatusValue()),
                proto.getOutput(),
                proto.hasProbe() ? probe(proto.getProbe()) : null);
    }

    static io.serviceregistry.proto.log.v1.RemoveCritical toProto(RemoveCritical command) {
        return io.serviceregistry.proto.log.v1.RemoveCritical.newBuilder()
                .setProposerTerm(command.proposerTerm())
                .addAllLeaseIds(command.leaseIds())
                .build();
    }

    static RemoveCritical removeCritical(io.serviceregistry.proto.log.v1.RemoveCritical proto) {
        FieldChecks.rejectUnknown(proto);
        int count = proto.getLeaseIdsCount();
        if (count > RemoveCritical.MAX_LEASES) {
            throw FieldChecks.corrupt(proto, count + " leases (expected: <= " + RemoveCritical.MAX_LEASES + ')');
        }
        return new RemoveCritical(proto.getProposerTerm(), proto.getLeaseIdsList());
    }

    private static io.serviceregistry.proto.log.v1.Probe toProto(ProbeSpec probe) {
        return io.serviceregistry.proto.log.v1.Probe.newBuilder()
                .setKindValue(probe.kind().number())
                .setEndpoint(FieldChecks.text(probe.endpoint(), "probe.endpoint"))
                .setPath(FieldChecks.text(probe.path(), "probe.path"))
                .setMethod(FieldChecks.text(probe.method(), "probe.method"))
                .addAllHeaders(ModelCodec.toProto(probe.headers()))
                .addAllStatuses(probe.statuses())
                .setBodyContains(FieldChecks.text(probe.bodyContains(), "probe.bodyContains"))
                .setSkipVerify(probe.skipVerify())
                .setIntervalMillis(probe.intervalMillis())
                .setTimeoutMillis(probe.timeoutMillis())
                .setSuccesses(probe.successes())
                .setFailures(probe.failures())
                .build();
    }

    private static ProbeSpec probe(io.serviceregistry.proto.log.v1.Probe proto) {
        FieldChecks.rejectUnknown(proto);
        ProbeSpec.Kind kind = switch (proto.getKind()) {
            case PROBE_KIND_TCP -> ProbeSpec.Kind.TCP;
            case PROBE_KIND_HTTP -> ProbeSpec.Kind.HTTP;
            case PROBE_KIND_GRPC -> ProbeSpec.Kind.GRPC;
            case PROBE_KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw FieldChecks.corrupt(proto, "kind: " + proto.getKindValue() + " (expected: 1..3)");
        };
        return new ProbeSpec(
                kind,
                proto.getEndpoint(),
                proto.getPath(),
                proto.getMethod(),
                ModelCodec.metadata(proto.getHeadersList()),
                proto.getStatusesList(),
                proto.getBodyContains(),
                proto.getSkipVerify(),
                proto.getIntervalMillis(),
                proto.getTimeoutMillis(),
                proto.getSuccesses(),
                proto.getFailures());
    }

    private static CheckStatus status(Message where, int number) {
        for (CheckStatus status : CheckStatus.values()) {
            if (status.number() == number) {
                return status;
            }
        }
        throw FieldChecks.corrupt(where, "status: " + number + " (expected: 1..3)");
    }
}
