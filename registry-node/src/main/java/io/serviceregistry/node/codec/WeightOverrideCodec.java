package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.require;
import static io.serviceregistry.node.codec.DecodedFieldValidator.text;

import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase;
import io.serviceregistry.proto.log.v1.WeightOverrideRecord;
import io.serviceregistry.proto.log.v1.WeightScopeRecord;

/** Converts the command and the snapshot record of weight overrides to and from protobuf. */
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
                        .setExpiresAfterMillis(command.expiresAfterMillis()));
        formats.decoder(CommandCase.SET_WEIGHT_OVERRIDE, LoggedCommand::getSetWeightOverride, proto -> {
            require(proto.hasScope(), proto, "scope");
            return new SetWeightOverride(
                    scope(proto.getScope()),
                    proto.getWeight(),
                    proto.getReason(),
                    proto.getOwner(),
                    proto.getExpiresAfterMillis());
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
                proto.getExpiresAtMillis());
    }

    static WeightOverrideRecord toProto(WeightOverride override) {
        return WeightOverrideRecord.newBuilder()
                .setScope(toProto(override.scope()))
                .setWeight(override.weight())
                .setReason(text(override.reason(), "reason"))
                .setOwner(text(override.owner(), "owner"))
                .setExpiresAtMillis(override.expiresAtMillis())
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
