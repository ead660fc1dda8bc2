package io.serviceregistry.node.codec;

import com.google.protobuf.CodedOutputStream;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.RemoveCritical;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.CompareStates;
import io.serviceregistry.node.core.cluster.DigestReport;
import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.LeaseRef;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.proto.log.v1.Checks;
import io.serviceregistry.proto.log.v1.ClearWideOverride;
import io.serviceregistry.proto.log.v1.Entry;
import io.serviceregistry.proto.log.v1.Metadata;
import io.serviceregistry.proto.log.v1.SetWideOverride;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts commands to and from protobuf, for log entries and for writes forwarded between nodes. Thread-safe.
 *
 * <p>Decoding an encoded command gives an equal command. Encoding throws {@link IllegalArgumentException} for the few values that cannot be
 * represented: strings that are not valid Unicode, metadata that is not in natural order, and a previous lease id without its condition.
 * Decoding throws {@link CorruptLogException} for anything that this version does not support.
 */
public final class CommandCodec {
    private CommandCodec() {}

    public static io.serviceregistry.proto.log.v1.LoggedCommand toProto(LoggedCommand command) {
        io.serviceregistry.proto.log.v1.LoggedCommand.Builder proto =
                io.serviceregistry.proto.log.v1.LoggedCommand.newBuilder();
        RequestId request = command.request();
        if (request != null) {
            proto.setRequest(io.serviceregistry.proto.log.v1.RequestId.newBuilder()
                    .setClientId(FieldChecks.text(request.clientId(), "clientId"))
                    .setSequence(request.sequence())
                    .setLowestUnanswered(request.lowestPending())
                    .setIssuedAtMillis(request.issuedAtMillis()));
        }
        if (command.caller() != null) {
            proto.setCaller(AccessCodec.toProto(command.caller()));
        }
        proto.setNotAfterMillis(command.notAfterMillis());
        return command.command().accept(new Encoder(proto)).build();
    }

    public static LoggedCommand fromProto(io.serviceregistry.proto.log.v1.LoggedCommand proto) {
        requireKnown(proto);
        FieldChecks.rejectUnknown(proto);
        RequestId request = proto.hasRequest() ? request(proto.getRequest()) : null;
        return new LoggedCommand(
                request,
                proto.getNotAfterMillis(),
                command(proto),
                proto.hasCaller() ? AccessCodec.identity(proto.getCaller()) : null);
    }

    /** Reports a command written by a newer version. A well-formed unknown field in place of the command is unlikely to be corruption. */
    private static void requireKnown(io.serviceregistry.proto.log.v1.LoggedCommand proto) {
        if (!proto.getUnknownFields().isEmpty()
                && proto.getCommandCase()
                        == io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase.COMMAND_NOT_SET) {
            throw new UnknownCommandException("LoggedCommand: unknown command number "
                    + proto.getUnknownFields().asMap().keySet() + " (expected: a command that this version supports)");
        }
    }

    /** Returns the encoded size of a command within a log entry, including its tag and length prefix. */
    public static int size(LoggedCommand command) {
        return CodedOutputStream.computeMessageSize(Entry.COMMANDS_FIELD_NUMBER, toProto(command));
    }

    private static RequestId request(io.serviceregistry.proto.log.v1.RequestId proto) {
        FieldChecks.rejectUnknown(proto);
        return new RequestId(
                proto.getClientId(), proto.getSequence(), proto.getLowestUnanswered(), proto.getIssuedAtMillis());
    }

    private static Command command(io.serviceregistry.proto.log.v1.LoggedCommand proto) {
        return switch (proto.getCommandCase()) {
            case REGISTER -> register(proto.getRegister());
            case RENEW -> renew(proto.getRenew());
            case UPDATE -> update(proto.getUpdate());
            case DEREGISTER -> deregister(proto.getDeregister());
            case EXPIRE -> expire(proto.getExpire());
            case BEGIN_TERM -> beginTerm(proto.getBeginTerm());
            case ADOPT_SETTINGS -> adoptSettings(proto.getAdoptSettings());
            case SET_OVERRIDE -> setOverride(proto.getSetOverride());
            case CLEAR_OVERRIDE -> clearOverride(proto.getClearOverride());
            case RELEASE_HOLD -> releaseHold(proto.getReleaseHold());
            case END_DUE -> endDue(proto.getEndDue());
            case BARRIER -> barrier(proto.getBarrier());
            case COMPARE_STATES -> compareStates(proto.getCompareStates());
            case SET_WIDE_OVERRIDE -> setWideOverride(proto.getSetWideOverride());
            case CLEAR_WIDE_OVERRIDE -> clearWideOverride(proto.getClearWideOverride());
            case RAISE_FEATURE_LEVEL -> raiseFeatureLevel(proto.getRaiseFeatureLevel());
            case FOUND_CLUSTER -> foundCluster(proto.getFoundCluster());
            case SET_GRANT -> AccessCodec.setGrant(proto.getSetGrant());
            case REVOKE_GRANT -> AccessCodec.revokeGrant(proto.getRevokeGrant());
            case SET_CLOSED -> AccessCodec.setClosed(proto.getSetClosed());
            case REPORT_CHECK -> CheckCodec.reportCheck(proto.getReportCheck());
            case REMOVE_CRITICAL -> CheckCodec.removeCritical(proto.getRemoveCritical());
            case COMMAND_NOT_SET -> throw FieldChecks.corrupt(proto, "command is missing");
        };
    }

    private static RegisterInstance register(io.serviceregistry.proto.log.v1.RegisterInstance proto) {
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasSpec(), proto, "spec");
        Condition condition = switch (proto.getConditionCase()) {
            case IF_ABSENT -> {
                FieldChecks.require(proto.getIfAbsent(), proto, "if_absent: true");
                yield Condition.IF_ABSENT;
            }
            case PREVIOUS_LEASE_ID -> Condition.PREVIOUS_LEASE;
            case CONDITION_NOT_SET -> Condition.NONE;
        };
        return new RegisterInstance(
                ModelCodec.spec(proto.getSpec()), condition, proto.getPreviousLeaseId(), proto.getExpectedRevision());
    }

    private static RenewLeases renew(io.serviceregistry.proto.log.v1.RenewLeases proto) {
        FieldChecks.rejectUnknown(proto);
        int count = proto.getLeaseIdDeltasCount();
        if (count > RenewLeases.MAX_LEASES) {
            throw FieldChecks.corrupt(proto, count + " leases (expected: <= " + RenewLeases.MAX_LEASES + ')');
        }
        long[] leaseIds = new long[count];
        long leaseId = 0;
        for (int i = 0; i < count; i++) {
            long previous = leaseId;
            leaseId += proto.getLeaseIdDeltas(i);
            if (i > 0 && leaseId <= previous) {
                throw FieldChecks.corrupt(
                        proto, "lease id " + leaseId + " at " + i + " (expected: > " + previous + ')');
            }
            leaseIds[i] = leaseId;
        }
        return new RenewLeases(leaseIds, proto.getRightsBefore());
    }

    private static UpdateInstance update(io.serviceregistry.proto.log.v1.UpdateInstance proto) {
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasKey(), proto, "key");
        FieldChecks.rejectUnknown(proto.getMetadata());
        FieldChecks.rejectUnknown(proto.getChecks());
        return new UpdateInstance(
                ModelCodec.key(proto.getKey()),
                proto.getLeaseId(),
                proto.getExpectedRevision(),
                ModelCodec.optionalStatus(proto.getStatus(), "UpdateInstance"),
                proto.hasMetadata() ? ModelCodec.metadata(proto.getMetadata().getEntriesList()) : null,
                proto.hasChecks() ? CheckCodec.checks(proto.getChecks().getChecksList()) : null,
                proto.getWeight(),
                proto.hasOrigin() ? ModelCodec.origin(proto.getOrigin()) : null);
    }

    private static DeregisterInstance deregister(io.serviceregistry.proto.log.v1.DeregisterInstance proto) {
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasKey(), proto, "key");
        return new DeregisterInstance(ModelCodec.key(proto.getKey()), proto.getLeaseId());
    }

    private static ExpireLeases expire(io.serviceregistry.proto.log.v1.ExpireLeases proto) {
        FieldChecks.rejectUnknown(proto);
        int count = proto.getLeasesCount();
        if (count > ExpireLeases.MAX_LEASES) {
            throw FieldChecks.corrupt(proto, count + " leases (expected: <= " + ExpireLeases.MAX_LEASES + ')');
        }
        List<LeaseRef> leases = new ArrayList<>(count);
        for (io.serviceregistry.proto.log.v1.LeaseRef lease : proto.getLeasesList()) {
            FieldChecks.rejectUnknown(lease);
            leases.add(new LeaseRef(lease.getLeaseId(), lease.getRenewals()));
        }
        return new ExpireLeases(proto.getProposerTerm(), leases);
    }

    private static BeginTerm beginTerm(io.serviceregistry.proto.log.v1.BeginTerm proto) {
        FieldChecks.rejectUnknown(proto);
        return new BeginTerm(proto.getProposerTerm());
    }

    private static AdoptSettings adoptSettings(io.serviceregistry.proto.log.v1.AdoptSettings proto) {
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasSettings(), proto, "settings");
        return new AdoptSettings(ModelCodec.settings(proto.getSettings()));
    }

    private static SetOverride setOverride(io.serviceregistry.proto.log.v1.SetOverride proto) {
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasKey(), proto, "key");
        return new SetOverride(
                OverrideScope.of(ModelCodec.key(proto.getKey())),
                ModelCodec.status(proto.getStatus(), "SetOverride"),
                proto.getReason(),
                proto.getOwner(),
                proto.getExpiresAfterMillis());
    }

    private static ClearOverride clearOverride(io.serviceregistry.proto.log.v1.ClearOverride proto) {
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasKey(), proto, "key");
        return new ClearOverride(OverrideScope.of(ModelCodec.key(proto.getKey())));
    }

    private static SetOverride setWideOverride(SetWideOverride proto) {
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasScope(), proto, "scope");
        return new SetOverride(
                OverrideScopeCodec.wide(proto.getScope()),
                ModelCodec.status(proto.getStatus(), "SetWideOverride"),
                proto.getReason(),
                proto.getOwner(),
                proto.getExpiresAfterMillis());
    }

    private static ClearOverride clearWideOverride(ClearWideOverride proto) {
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasScope(), proto, "scope");
        return new ClearOverride(OverrideScopeCodec.wide(proto.getScope()));
    }

    private static ReleaseHold releaseHold(io.serviceregistry.proto.log.v1.ReleaseHold proto) {
        FieldChecks.rejectUnknown(proto);
        return new ReleaseHold(new ServiceKey(proto.getNamespace(), proto.getService()));
    }

    private static EndDue endDue(io.serviceregistry.proto.log.v1.EndDue proto) {
        FieldChecks.rejectUnknown(proto);
        return new EndDue(proto.getProposerTerm());
    }

    private static Barrier barrier(io.serviceregistry.proto.log.v1.Barrier proto) {
        FieldChecks.rejectUnknown(proto);
        return new Barrier();
    }

    private static CompareStates compareStates(io.serviceregistry.proto.log.v1.CompareStates proto) {
        FieldChecks.rejectUnknown(proto);
        int count = proto.getReportsCount();
        if (count > CompareStates.MAX_REPORTS) {
            throw FieldChecks.corrupt(proto, count + " reports (expected: <= " + CompareStates.MAX_REPORTS + ')');
        }
        List<DigestReport> reports = new ArrayList<>(count);
        for (io.serviceregistry.proto.log.v1.StateReport report : proto.getReportsList()) {
            FieldChecks.rejectUnknown(report);
            reports.add(new DigestReport(report.getNodeId(), report.hasDigest() ? report.getDigest() : null));
        }
        return new CompareStates(proto.getProposerTerm(), proto.getLogIndex(), reports);
    }

    private static RaiseFeatureLevel raiseFeatureLevel(io.serviceregistry.proto.log.v1.RaiseFeatureLevel proto) {
        FieldChecks.rejectUnknown(proto);
        return new RaiseFeatureLevel(proto.getProposerTerm(), proto.getLevel());
    }

    private static FoundCluster foundCluster(io.serviceregistry.proto.log.v1.FoundCluster proto) {
        FieldChecks.rejectUnknown(proto);
        return new FoundCluster(proto.getFoundingId());
    }

    /** Sets the command field of a protobuf message. As a visitor, it fails to compile until a new command type is handled. */
    private record Encoder(io.serviceregistry.proto.log.v1.LoggedCommand.Builder proto)
            implements Command.Visitor<io.serviceregistry.proto.log.v1.LoggedCommand.Builder> {
        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder register(RegisterInstance command) {
            if (command.condition() != Condition.PREVIOUS_LEASE && command.previousLeaseId() != 0) {
                throw new IllegalArgumentException("previousLeaseId: " + command.previousLeaseId()
                        + " (expected: 0 with condition " + command.condition() + ')');
            }
            io.serviceregistry.proto.log.v1.RegisterInstance.Builder register =
                    io.serviceregistry.proto.log.v1.RegisterInstance.newBuilder()
                            .setSpec(ModelCodec.toProto(command.spec()))
                            .setExpectedRevision(command.expectedRevision());
            switch (command.condition()) {
                case NONE -> {}
                case IF_ABSENT -> register.setIfAbsent(true);
                case PREVIOUS_LEASE -> register.setPreviousLeaseId(command.previousLeaseId());
            }
            return proto.setRegister(register);
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder renew(RenewLeases command) {
            io.serviceregistry.proto.log.v1.RenewLeases.Builder renew =
                    io.serviceregistry.proto.log.v1.RenewLeases.newBuilder();
            long previous = 0;
            for (int i = 0; i < command.size(); i++) {
                long leaseId = command.leaseId(i);
                renew.addLeaseIdDeltas(leaseId - previous);
                previous = leaseId;
            }
            return proto.setRenew(renew.setRightsBefore(command.policyBefore()));
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder update(UpdateInstance command) {
            io.serviceregistry.proto.log.v1.UpdateInstance.Builder update =
                    io.serviceregistry.proto.log.v1.UpdateInstance.newBuilder()
                            .setKey(key(command.key()))
                            .setLeaseId(command.leaseId())
                            .setExpectedRevision(command.expectedRevision())
                            .setWeight(command.weight());
            if (command.status() != null) {
                update.setStatus(ModelCodec.toProto(command.status()));
            }
            if (command.metadata() != null) {
                update.setMetadata(Metadata.newBuilder().addAllEntries(ModelCodec.toProto(command.metadata())));
            }
            if (command.checks() != null) {
                update.setChecks(Checks.newBuilder().addAllChecks(CheckCodec.toProto(command.checks())));
            }
            if (command.origin() != null) {
                update.setOrigin(ModelCodec.toProto(command.origin()));
            }
            return proto.setUpdate(update);
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder deregister(DeregisterInstance command) {
            return proto.setDeregister(io.serviceregistry.proto.log.v1.DeregisterInstance.newBuilder()
                    .setKey(key(command.key()))
                    .setLeaseId(command.leaseId()));
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder expire(ExpireLeases command) {
            io.serviceregistry.proto.log.v1.ExpireLeases.Builder expire =
                    io.serviceregistry.proto.log.v1.ExpireLeases.newBuilder().setProposerTerm(command.proposerTerm());
            for (LeaseRef lease : command.leases()) {
                expire.addLeases(io.serviceregistry.proto.log.v1.LeaseRef.newBuilder()
                        .setLeaseId(lease.id())
                        .setRenewals(lease.renewals()));
            }
            return proto.setExpire(expire);
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder beginTerm(BeginTerm command) {
            return proto.setBeginTerm(
                    io.serviceregistry.proto.log.v1.BeginTerm.newBuilder().setProposerTerm(command.proposerTerm()));
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder adoptSettings(AdoptSettings command) {
            return proto.setAdoptSettings(io.serviceregistry.proto.log.v1.AdoptSettings.newBuilder()
                    .setSettings(ModelCodec.toProto(command.settings())));
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder setOverride(SetOverride command) {
            if (command.scope().isWide()) {
                return proto.setSetWideOverride(SetWideOverride.newBuilder()
                        .setScope(OverrideScopeCodec.wide(command.scope()))
                        .setStatus(ModelCodec.toProto(command.status()))
                        .setReason(FieldChecks.text(command.reason(), "reason"))
                        .setOwner(FieldChecks.text(command.owner(), "owner"))
                        .setExpiresAfterMillis(command.expiresAfterMillis()));
            }
            return proto.setSetOverride(io.serviceregistry.proto.log.v1.SetOverride.newBuilder()
                    .setKey(OverrideScopeCodec.key(command.scope()))
                    .setStatus(ModelCodec.toProto(command.status()))
                    .setReason(FieldChecks.text(command.reason(), "reason"))
                    .setOwner(FieldChecks.text(command.owner(), "owner"))
                    .setExpiresAfterMillis(command.expiresAfterMillis()));
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder clearOverride(ClearOverride command) {
            if (command.scope().isWide()) {
                return proto.setClearWideOverride(
                        ClearWideOverride.newBuilder().setScope(OverrideScopeCodec.wide(command.scope())));
            }
            return proto.setClearOverride(io.serviceregistry.proto.log.v1.ClearOverride.newBuilder()
                    .setKey(OverrideScopeCodec.key(command.scope())));
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder releaseHold(ReleaseHold command) {
            return proto.setReleaseHold(io.serviceregistry.proto.log.v1.ReleaseHold.newBuilder()
                    .setNamespace(FieldChecks.text(command.service().namespace(), "namespace"))
                    .setService(FieldChecks.text(command.service().service(), "service")));
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder endDue(EndDue command) {
            return proto.setEndDue(
                    io.serviceregistry.proto.log.v1.EndDue.newBuilder().setProposerTerm(command.proposerTerm()));
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder barrier(Barrier command) {
            return proto.setBarrier(io.serviceregistry.proto.log.v1.Barrier.getDefaultInstance());
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder compareStates(CompareStates command) {
            io.serviceregistry.proto.log.v1.CompareStates.Builder compare =
                    io.serviceregistry.proto.log.v1.CompareStates.newBuilder()
                            .setProposerTerm(command.proposerTerm())
                            .setLogIndex(command.logIndex());
            for (DigestReport report : command.reports()) {
                io.serviceregistry.proto.log.v1.StateReport.Builder one =
                        io.serviceregistry.proto.log.v1.StateReport.newBuilder()
                                .setNodeId(FieldChecks.text(report.nodeId(), "nodeId"));
                if (report.digest() != null) {
                    one.setDigest(report.digest());
                }
                compare.addReports(one);
            }
            return proto.setCompareStates(compare);
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder raiseFeatureLevel(RaiseFeatureLevel command) {
            return proto.setRaiseFeatureLevel(io.serviceregistry.proto.log.v1.RaiseFeatureLevel.newBuilder()
                    .setProposerTerm(command.proposerTerm())
                    .setLevel(command.level()));
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder foundCluster(FoundCluster command) {
            return proto.setFoundCluster(
                    io.serviceregistry.proto.log.v1.FoundCluster.newBuilder().setFoundingId(command.bootstrapId()));
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder setGrant(SetGrant command) {
            return proto.setSetGrant(AccessCodec.toProto(command));
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder revokeGrant(RevokeGrant command) {
            return proto.setRevokeGrant(io.serviceregistry.proto.log.v1.RevokeGrant.newBuilder()
                    .setWho(FieldChecks.text(command.principal(), "who")));
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder setClosed(SetClosed command) {
            return proto.setSetClosed(
                    io.serviceregistry.proto.log.v1.SetClosed.newBuilder().setClosed(command.enforced()));
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder reportCheck(ReportCheck command) {
            return proto.setReportCheck(CheckCodec.toProto(command));
        }

        @Override
        public io.serviceregistry.proto.log.v1.LoggedCommand.Builder removeCritical(RemoveCritical command) {
            return proto.setRemoveCritical(CheckCodec.toProto(command));
        }

        private static io.serviceregistry.proto.log.v1.InstanceKey key(InstanceKey key) {
            return ModelCodec.toProto(key);
        }
    }
}
