package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.corrupt;
import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.require;
import static io.serviceregistry.node.codec.DecodedFieldValidator.text;

import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.kernel.CompletedRequest;
import io.serviceregistry.node.core.kernel.DeduplicationSession;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.proto.log.v1.ClientRecord;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase;
import io.serviceregistry.proto.log.v1.RequestRecord;
import io.serviceregistry.proto.log.v1.SnapshotHeader;
import org.pcollections.TreePMap;

/** Converts the kernel's commands, the snapshot header and the deduplication records to and from protobuf. */
final class KernelCodec {
    private KernelCodec() {}

    static void register(CommandCodecRegistry formats) {
        formats.encoder(
                Barrier.class,
                (command, out) -> out.setBarrier(io.serviceregistry.proto.log.v1.Barrier.getDefaultInstance()));
        formats.decoder(CommandCase.BARRIER, LoggedCommand::getBarrier, proto -> new Barrier());
        formats.encoder(EndDue.class, (command, out) -> out.getEndDueBuilder().setProposerTerm(command.proposerTerm()));
        formats.decoder(CommandCase.END_DUE, LoggedCommand::getEndDue, proto -> new EndDue(proto.getProposerTerm()));
    }

    static SnapshotHeader header(StateImage image, String clusterId) {
        StateImage.Scalars scalars = image.scalars();
        SnapshotHeader.Builder proto = SnapshotHeader.newBuilder()
                .setFormat(StateImageCodec.FORMAT)
                .setClusterId(text(clusterId, "clusterId"))
                .setTerm(scalars.term())
                .setLogIndex(scalars.logIndex())
                .setRevision(scalars.revision())
                .setTimeMillis(scalars.timeMillis())
                .setNextLeaseId(scalars.nextLeaseId())
                .setGraceUntilMillis(scalars.graceUntilMillis())
                .setSettings(ClusterCodec.toProto(scalars.settings()))
                .setBegunTerm(scalars.startedTerm())
                .setForgottenUntilMillis(scalars.requestCutoffMillis())
                .setFoundingId(scalars.bootstrapId())
                .setReplicaWaitMillis(scalars.replicaWaitMillis())
                .setDigest(image.digest());
        if (scalars.featureLevel() != FeatureLevel.FIRST) {
            proto.setFeatureLevel(scalars.featureLevel());
        }
        return proto.build();
    }

    static StateImage.Scalars scalars(SnapshotHeader proto) {
        rejectUnknown(proto);
        require(proto.hasSettings(), proto, "settings");
        return new StateImage.Scalars(
                proto.getTerm(),
                proto.getLogIndex(),
                proto.getRevision(),
                proto.getTimeMillis(),
                proto.getNextLeaseId(),
                proto.getGraceUntilMillis(),
                proto.getBegunTerm(),
                proto.getForgottenUntilMillis(),
                ClusterCodec.settings(proto.getSettings()),
                featureLevel(proto),
                proto.getFoundingId(),
                proto.getReplicaWaitMillis());
    }

    private static int featureLevel(SnapshotHeader proto) {
        if (proto.hasFeatureLevel() && proto.getFeatureLevel() <= FeatureLevel.FIRST) {
            throw corrupt(proto, "feature_level: " + proto.getFeatureLevel() + " (expected: 2 or more, or absent)");
        }
        return proto.hasFeatureLevel() ? proto.getFeatureLevel() : FeatureLevel.FIRST;
    }

    static ClientRecord toProto(DeduplicationSession client) {
        return ClientRecord.newBuilder()
                .setClientId(text(client.id(), "clientId"))
                .setLowestUnanswered(client.lowestPending())
                .setCheckAtMillis(client.cleanupAtMillis())
                .build();
    }

    static DeduplicationSession client(ClientRecord proto) {
        rejectUnknown(proto);
        return new DeduplicationSession(
                proto.getClientId(), proto.getLowestUnanswered(), proto.getCheckAtMillis(), TreePMap.empty());
    }

    static RequestRecord toProto(CompletedRequest request) {
        CommandPosition position = request.result().position();
        return RequestRecord.newBuilder()
                .setClientId(text(request.key().clientId(), "clientId"))
                .setSequence(request.key().sequence())
                .setFingerprint(request.fingerprint())
                .setAppliedAtMillis(position.timeMillis())
                .setRevision(position.revision())
                .setLogIndex(position.logIndex())
                .setCommandIndex(position.commandIndex())
                .setOutcome(OutcomeCodec.toProto(request.result().outcome()))
                .build();
    }

    static CompletedRequest request(RequestRecord proto, String clientId) {
        rejectUnknown(proto);
        require(proto.hasOutcome(), proto, "outcome");
        CommandPosition position = new CommandPosition(
                proto.getRevision(), proto.getLogIndex(), proto.getCommandIndex(), proto.getAppliedAtMillis());
        return new CompletedRequest(
                new CompletedRequest.Key(clientId, proto.getSequence()),
                proto.getFingerprint(),
                new CommandResult(position, OutcomeCodec.fromProto(proto.getOutcome())));
    }
}
