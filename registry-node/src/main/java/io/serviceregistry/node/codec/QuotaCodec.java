package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.text;

import io.serviceregistry.node.core.quota.Quota;
import io.serviceregistry.node.core.quota.SetDataLimit;
import io.serviceregistry.node.core.quota.SetQuota;
import io.serviceregistry.node.core.state.DeleteNamespace;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase;
import io.serviceregistry.proto.log.v1.QuotaRecord;

/** Converts the commands and the snapshot record of quotas, and the deletion of a namespace, to and from protobuf. */
final class QuotaCodec {
    private QuotaCodec() {}

    static void register(CommandCodecRegistry formats) {
        formats.encoder(
                SetDataLimit.class,
                (command, out) -> out.getSetDataLimitBuilder()
                        .setProposerTerm(command.proposerTerm())
                        .setMaxSizeBytes(command.maxBytes()));
        formats.decoder(
                CommandCase.SET_DATA_LIMIT,
                LoggedCommand::getSetDataLimit,
                proto -> new SetDataLimit(proto.getProposerTerm(), proto.getMaxSizeBytes()));
        formats.encoder(
                SetQuota.class,
                (command, out) -> out.getSetQuotaBuilder()
                        .setNamespace(text(command.namespace(), "namespace"))
                        .setMaxInstances(command.maxInstances())
                        .setMaxSizeBytes(command.maxBytes()));
        formats.decoder(
                CommandCase.SET_QUOTA,
                LoggedCommand::getSetQuota,
                proto -> new SetQuota(proto.getNamespace(), proto.getMaxInstances(), proto.getMaxSizeBytes()));
        formats.encoder(
                DeleteNamespace.class,
                (command, out) -> out.getDeleteNamespaceBuilder()
                        .setNamespace(text(command.namespace(), "namespace"))
                        .setForce(command.force()));
        formats.decoder(
                CommandCase.DELETE_NAMESPACE,
                LoggedCommand::getDeleteNamespace,
                proto -> new DeleteNamespace(proto.getNamespace(), proto.getForce()));
    }

    static Quota quota(QuotaRecord proto) {
        rejectUnknown(proto);
        return new Quota(
                proto.getNamespace(),
                proto.getMaxInstances(),
                proto.getMaxSizeBytes(),
                proto.getCeilingBytes(),
                proto.getExcessInstances());
    }

    static QuotaRecord toProto(Quota quota) {
        return QuotaRecord.newBuilder()
                .setNamespace(text(quota.namespace(), "namespace"))
                .setMaxInstances(quota.maxInstances())
                .setMaxSizeBytes(quota.maxBytes())
                .setCeilingBytes(quota.ceilingBytes())
                .setExcessInstances(quota.excessInstances())
                .build();
    }
}
