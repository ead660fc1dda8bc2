package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.require;
import static io.serviceregistry.node.codec.DecodedFieldValidator.requireAtMost;
import static io.serviceregistry.node.codec.DecodedFieldValidator.text;

import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.ExtendHold;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.RemoveCritical;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.proto.log.v1.Checks;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase;
import io.serviceregistry.proto.log.v1.Metadata;
import io.serviceregistry.proto.log.v1.SetWideOverride;
import java.util.List;

/** Converts the commands of the catalog domain to and from protobuf. */
final class CatalogCommandCodec {
    private CatalogCommandCodec() {}

    static void register(CommandCodecRegistry formats) {
        formats.encoder(RegisterInstance.class, CatalogCommandCodec::encodeRegister);
        formats.decoder(CommandCase.REGISTER, LoggedCommand::getRegister, CatalogCommandCodec::registerInstance);
        formats.encoder(UpdateInstance.class, CatalogCommandCodec::encodeUpdate);
        formats.decoder(CommandCase.UPDATE, LoggedCommand::getUpdate, CatalogCommandCodec::update);
        formats.encoder(ReportCheck.class, CatalogCommandCodec::encodeReportCheck);
        formats.decoder(CommandCase.REPORT_CHECK, LoggedCommand::getReportCheck, CatalogCommandCodec::reportCheck);
        formats.encoder(
                DeregisterInstance.class,
                (command, out) -> out.getDeregisterBuilder()
                        .setKey(SharedTypesCodec.toProto(command.key()))
                        .setLeaseId(command.leaseId())
                        .setReason(command.reason())
                        .setCrashed(command.crashed()));
        formats.decoder(CommandCase.DEREGISTER, LoggedCommand::getDeregister, proto -> {
            require(proto.hasKey(), proto, "key");
            return new DeregisterInstance(
                    SharedTypesCodec.key(proto.getKey()), proto.getLeaseId(), proto.getReason(), proto.getCrashed());
        });
        formats.encoder(
                RemoveCritical.class,
                (command, out) -> out.getRemoveCriticalBuilder()
                        .setProposerTerm(command.proposerTerm())
                        .addAllLeaseIds(command.leaseIds()));
        formats.decoder(CommandCase.REMOVE_CRITICAL, LoggedCommand::getRemoveCritical, proto -> {
            requireAtMost(RemoveCritical.MAX_LEASES, proto.getLeaseIdsCount(), proto, "leases");
            return new RemoveCritical(proto.getProposerTerm(), proto.getLeaseIdsList());
        });
        formats.encoder(SetOverride.class, CatalogCommandCodec::encodeSetOverride);
        formats.decoder(CommandCase.SET_OVERRIDE, LoggedCommand::getSetOverride, CatalogCommandCodec::setOverride);
        formats.decoder(
                CommandCase.SET_WIDE_OVERRIDE, LoggedCommand::getSetWideOverride, CatalogCommandCodec::setWideOverride);
        formats.encoder(ClearOverride.class, CatalogCommandCodec::encodeClearOverride);
        formats.decoder(CommandCase.CLEAR_OVERRIDE, LoggedCommand::getClearOverride, proto -> {
            require(proto.hasKey(), proto, "key");
            return new ClearOverride(OverrideScope.of(SharedTypesCodec.key(proto.getKey())), proto.getIfEtag());
        });
        formats.decoder(CommandCase.CLEAR_WIDE_OVERRIDE, LoggedCommand::getClearWideOverride, proto -> {
            require(proto.hasScope(), proto, "scope");
            return new ClearOverride(OverrideScopeCodec.wide(proto.getScope()), proto.getIfEtag());
        });
        formats.encoder(
                ReleaseHold.class,
                (command, out) -> out.getReleaseHoldBuilder()
                        .setIfAvailable(command.ifAvailable())
                        .setNamespace(text(command.service().namespace(), "namespace"))
                        .setService(text(command.service().service(), "service")));
        formats.decoder(
                CommandCase.RELEASE_HOLD,
                LoggedCommand::getReleaseHold,
                proto -> new ReleaseHold(
                        new ServiceKey(proto.getNamespace(), proto.getService()), proto.getIfAvailable()));
        formats.encoder(
                ExtendHold.class,
                (command, out) -> out.getExtendHoldBuilder()
                        .setNamespace(text(command.service().namespace(), "namespace"))
                        .setService(text(command.service().service(), "service"))
                        .setMinRemainingMillis(command.minRemainingMillis()));
        formats.decoder(
                CommandCase.EXTEND_HOLD,
                LoggedCommand::getExtendHold,
                proto -> new ExtendHold(
                        new ServiceKey(proto.getNamespace(), proto.getService()), proto.getMinRemainingMillis()));
    }

    private static void encodeRegister(RegisterInstance command, LoggedCommand.Builder out) {
        if (command.condition() != Condition.PREVIOUS_LEASE && command.previousLeaseId() != 0) {
            throw new IllegalArgumentException("previousLeaseId: " + command.previousLeaseId()
                    + " (expected: 0 with condition " + command.condition() + ')');
        }
        var register = io.serviceregistry.proto.log.v1.RegisterInstance.newBuilder()
                .setSpec(SharedTypesCodec.toProto(command.spec()))
                .setExpectedRevision(command.expectedRevision());
        out.setRegister(
                switch (command.condition()) {
                    case NONE -> register;
                    case IF_ABSENT -> register.setIfAbsent(true);
                    case KEEP_LEASE -> register.setKeepLease(true);
                    case PREVIOUS_LEASE -> register.setPreviousLeaseId(command.previousLeaseId());
                });
    }

    private static RegisterInstance registerInstance(io.serviceregistry.proto.log.v1.RegisterInstance proto) {
        require(proto.hasSpec(), proto, "spec");
        Condition condition = switch (proto.getConditionCase()) {
            case IF_ABSENT -> {
                require(proto.getIfAbsent(), proto, "if_absent: true");
                yield Condition.IF_ABSENT;
            }
            case KEEP_LEASE -> {
                require(proto.getKeepLease(), proto, "keep_lease: true");
                yield Condition.KEEP_LEASE;
            }
            case PREVIOUS_LEASE_ID -> Condition.PREVIOUS_LEASE;
            case CONDITION_NOT_SET -> Condition.NONE;
        };
        return new RegisterInstance(
                SharedTypesCodec.spec(proto.getSpec()),
                condition,
                proto.getPreviousLeaseId(),
                proto.getExpectedRevision());
    }

    private static void encodeUpdate(UpdateInstance command, LoggedCommand.Builder out) {
        var update = out.getUpdateBuilder()
                .setKey(SharedTypesCodec.toProto(command.key()))
                .setLeaseId(command.leaseId())
                .setExpectedRevision(command.expectedRevision())
                .setWeight(command.weight());
        if (command.status() != null) {
            update.setStatus(SharedTypesCodec.toProto(command.status()));
        }
        if (command.metadata() != null) {
            update.setMetadata(Metadata.newBuilder().addAllEntries(SharedTypesCodec.toProto(command.metadata())));
        }
        if (command.checks() != null) {
            update.setChecks(Checks.newBuilder().addAllChecks(CheckCodec.toProto(command.checks())));
        }
        if (command.origin() != null) {
            update.setOrigin(SharedTypesCodec.toProto(command.origin()));
        }
    }

    private static UpdateInstance update(io.serviceregistry.proto.log.v1.UpdateInstance proto) {
        require(proto.hasKey(), proto, "key");
        rejectUnknown(proto.getMetadata());
        rejectUnknown(proto.getChecks());
        return new UpdateInstance(
                SharedTypesCodec.key(proto.getKey()),
                proto.getLeaseId(),
                proto.getExpectedRevision(),
                SharedTypesCodec.optionalStatus(proto.getStatus(), "UpdateInstance"),
                proto.hasMetadata()
                        ? SharedTypesCodec.metadata(proto.getMetadata().getEntriesList())
                        : null,
                proto.hasChecks() ? CheckCodec.checks(proto.getChecks().getChecksList()) : null,
                proto.getWeight(),
                proto.hasOrigin() ? SharedTypesCodec.origin(proto.getOrigin()) : null);
    }

    private static void encodeReportCheck(ReportCheck command, LoggedCommand.Builder out) {
        var report = out.getReportCheckBuilder()
                .setKey(SharedTypesCodec.toProto(command.key()))
                .setLeaseId(command.leaseId())
                .setName(text(command.name(), "name"))
                .setStatusValue(command.status().number())
                .setOutput(text(command.output(), "output"));
        if (command.probe() != null) {
            report.setProbe(CheckCodec.toProto(command.probe()));
        }
    }

    private static ReportCheck reportCheck(io.serviceregistry.proto.log.v1.ReportCheck proto) {
        require(proto.hasKey(), proto, "key");
        return new ReportCheck(
                SharedTypesCodec.key(proto.getKey()),
                proto.getLeaseId(),
                proto.getName(),
                CheckCodec.status(proto, proto.getStatusValue()),
                proto.getOutput(),
                proto.hasProbe() ? CheckCodec.probe(proto.getProbe()) : null);
    }

    private static void encodeSetOverride(SetOverride command, LoggedCommand.Builder out) {
        var status = SharedTypesCodec.toProto(command.status());
        String reason = text(command.reason(), "reason");
        String owner = text(command.owner(), "owner");
        if (command.scope().isWide()) {
            out.getSetWideOverrideBuilder()
                    .setScope(OverrideScopeCodec.wide(command.scope()))
                    .setStatus(status)
                    .setReason(reason)
                    .setOwner(owner)
                    .setExpiresAfterMillis(command.expiresAfterMillis())
                    .setIfAvailable(command.ifAvailable())
                    .setVacantMillis(command.vacantMillis())
                    .setIfEtag(command.ifEtag())
                    .addAllExceptServices(OverrideScopeCodec.toProto(command.exceptions()));
        } else {
            out.getSetOverrideBuilder()
                    .setKey(OverrideScopeCodec.key(command.scope()))
                    .setStatus(status)
                    .setReason(reason)
                    .setOwner(owner)
                    .setExpiresAfterMillis(command.expiresAfterMillis())
                    .setIfAvailable(command.ifAvailable())
                    .setIfEtag(command.ifEtag());
        }
    }

    private static SetOverride setOverride(io.serviceregistry.proto.log.v1.SetOverride proto) {
        require(proto.hasKey(), proto, "key");
        return new SetOverride(
                OverrideScope.of(SharedTypesCodec.key(proto.getKey())),
                SharedTypesCodec.status(proto.getStatus(), "SetOverride"),
                proto.getReason(),
                proto.getOwner(),
                proto.getExpiresAfterMillis(),
                List.of(),
                proto.getIfAvailable(),
                0,
                proto.getIfEtag());
    }

    private static SetOverride setWideOverride(SetWideOverride proto) {
        require(proto.hasScope(), proto, "scope");
        return new SetOverride(
                OverrideScopeCodec.wide(proto.getScope()),
                SharedTypesCodec.status(proto.getStatus(), "SetWideOverride"),
                proto.getReason(),
                proto.getOwner(),
                proto.getExpiresAfterMillis(),
                OverrideScopeCodec.services(proto.getExceptServicesList()),
                proto.getIfAvailable(),
                proto.getVacantMillis(),
                proto.getIfEtag());
    }

    private static void encodeClearOverride(ClearOverride command, LoggedCommand.Builder out) {
        if (command.scope().isWide()) {
            out.getClearWideOverrideBuilder()
                    .setScope(OverrideScopeCodec.wide(command.scope()))
                    .setIfEtag(command.ifEtag());
        } else {
            out.getClearOverrideBuilder()
                    .setKey(OverrideScopeCodec.key(command.scope()))
                    .setIfEtag(command.ifEtag());
        }
    }
}
