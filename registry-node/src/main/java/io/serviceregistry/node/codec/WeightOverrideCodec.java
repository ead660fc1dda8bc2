package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.require;
import static io.serviceregistry.node.codec.DecodedFieldValidator.text;

import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.CorrectShare;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase;
import io.serviceregistry.proto.log.v1.ShareRecord;
import io.serviceregistry.proto.log.v1.WeightOverrideRecord;
import io.serviceregistry.proto.log.v1.WeightScopeRecord;

/** Converts the commands and the snapshot record of weight overrides to and from protobuf. */
final class WeightOverrideCodec {
    private WeightOverrideCodec() {}

    static void register(CommandCodecRegistry formats) {
        formats.encoder(
                SetWeightOverride.class,
                (command, out) -> out.getSetWeightOverrideBuilder()
                        .setScope(toProto(command.scope()))
                        .setWeight(command.weight())
                        .setReason(text(command.reason(), "reason"))
                        .setOwner(text(command.owner(), "owner"))
                        .setExpiresAfterMillis(command.expiresAfterMillis())
                        .setIfEtag(command.ifEtag()));
        formats.decoder(CommandCase.SET_WEIGHT_OVERRIDE, LoggedCommand::getSetWeightOverride, proto -> {
            require(proto.hasScope(), proto, "scope");
            return new SetWeightOverride(
                    scope(proto.getScope()),
                    proto.getWeight(),
                    proto.getReason(),
                    proto.getOwner(),
                    proto.getExpiresAfterMillis(),
                    proto.getIfEtag());
        });
        formats.encoder(ShiftTraffic.class, WeightOverrideCodec::encodeShift);
        formats.decoder(CommandCase.SHIFT_TRAFFIC, LoggedCommand::getShiftTraffic, proto -> {
            require(proto.hasScope(), proto, "scope");
            return new ShiftTraffic(
                    scope(proto.getScope()),
                    proto.getWeight(),
                    proto.hasShare() ? share(proto.getShare()) : null,
                    proto.hasReason() ? proto.getReason() : null,
                    proto.getOwner(),
                    proto.hasExpiresAfterMillis() ? proto.getExpiresAfterMillis() : null,
                    proto.getIfAvailable(),
                    proto.getIfEtag());
        });
        formats.encoder(
                CorrectShare.class,
                (command, out) -> out.getCorrectShareBuilder()
                        .setProposerTerm(command.proposerTerm())
                        .setScope(toProto(command.scope()))
                        .setWeight(command.weight())
                        .setShare(toProto(command.share())));
        formats.decoder(CommandCase.CORRECT_SHARE, LoggedCommand::getCorrectShare, proto -> {
            require(proto.hasScope(), proto, "scope");
            require(proto.hasShare(), proto, "share");
            return new CorrectShare(
                    proto.getProposerTerm(), scope(proto.getScope()), proto.getWeight(), share(proto.getShare()));
        });
    }

    static WeightOverride override(WeightOverrideRecord proto) {
        rejectUnknown(proto);
        require(proto.hasScope(), proto, "scope");
        return new WeightOverride(
                scope(proto.getScope()),
                proto.getWeight(),
                proto.getReason(),
                proto.getOwner(),
                proto.getExpiresAtMillis(),
                proto.hasShare() ? share(proto.getShare()) : null,
                proto.getSetBy());
    }

    static WeightOverrideRecord toProto(WeightOverride override) {
        WeightOverrideRecord.Builder proto = WeightOverrideRecord.newBuilder();
        if (override.share() != null) {
            proto.setShare(toProto(override.share()));
        }
        return proto.setScope(toProto(override.scope()))
                .setWeight(override.weight())
                .setReason(text(override.reason(), "reason"))
                .setOwner(text(override.owner(), "owner"))
                .setSetBy(text(override.setBy(), "setBy"))
                .setExpiresAtMillis(override.expiresAtMillis())
                .build();
    }

    private static void encodeShift(ShiftTraffic command, LoggedCommand.Builder out) {
        var proto = out.getShiftTrafficBuilder()
                .setScope(toProto(command.scope()))
                .setWeight(command.weight())
                .setOwner(text(command.owner(), "owner"))
                .setIfAvailable(command.ifAvailable())
                .setIfEtag(command.ifEtag());
        if (command.share() != null) {
            proto.setShare(toProto(command.share()));
        }
        if (command.reason() != null) {
            proto.setReason(text(command.reason(), "reason"));
        }
        if (command.expiresAfterMillis() != null) {
            proto.setExpiresAfterMillis(command.expiresAfterMillis());
        }
    }

    private static WeightOverride.Share share(ShareRecord proto) {
        rejectUnknown(proto);
        return new WeightOverride.Share(proto.getBasisPoints(), proto.getRestFactor());
    }

    private static ShareRecord toProto(WeightOverride.Share share) {
        return ShareRecord.newBuilder()
                .setBasisPoints(share.basisPoints())
                .setRestFactor(share.restFactor())
                .build();
    }

    private static WeightScopeRecord toProto(WeightScope scope) {
        return WeightScopeRecord.newBuilder()
                .setNamespace(text(scope.service().namespace(), "namespace"))
                .setService(text(scope.service().service(), "service"))
                .setInstanceId(text(scope.instanceId(), "instance_id"))
                .setSelector(text(scope.selector(), "selector"))
                .build();
    }

    private static WeightScope scope(WeightScopeRecord proto) {
        rejectUnknown(proto);
        return new WeightScope(
                new ServiceKey(proto.getNamespace(), proto.getService()), proto.getInstanceId(), proto.getSelector());
    }
}
