package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.require;
import static io.serviceregistry.node.codec.DecodedFieldValidator.requireAtMost;
import static io.serviceregistry.node.codec.DecodedFieldValidator.text;

import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.CompareStates;
import io.serviceregistry.node.core.cluster.DigestReport;
import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.cluster.SetReplicaWait;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.cluster.state.NodeDigestStatus;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.proto.log.v1.AgreementRecord;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase;
import io.serviceregistry.proto.log.v1.StandingRecord;
import io.serviceregistry.proto.log.v1.StateReport;
import java.util.ArrayList;
import java.util.List;

/** Converts the commands and snapshot records of the cluster domain to and from protobuf. */
final class ClusterCodec {
    private ClusterCodec() {}

    static void register(CommandCodecRegistry formats) {
        formats.encoder(
                AdoptSettings.class,
                (command, out) -> out.getAdoptSettingsBuilder().setSettings(toProto(command.settings())));
        formats.decoder(CommandCase.ADOPT_SETTINGS, LoggedCommand::getAdoptSettings, proto -> {
            require(proto.hasSettings(), proto, "settings");
            return new AdoptSettings(settings(proto.getSettings()));
        });
        formats.encoder(
                RaiseFeatureLevel.class,
                (command, out) -> out.getRaiseFeatureLevelBuilder()
                        .setProposerTerm(command.proposerTerm())
                        .setLevel(command.level()));
        formats.decoder(
                CommandCase.RAISE_FEATURE_LEVEL,
                LoggedCommand::getRaiseFeatureLevel,
                proto -> new RaiseFeatureLevel(proto.getProposerTerm(), proto.getLevel()));
        formats.encoder(
                FoundCluster.class,
                (command, out) -> out.getFoundClusterBuilder().setFoundingId(command.bootstrapId()));
        formats.decoder(
                CommandCase.FOUND_CLUSTER,
                LoggedCommand::getFoundCluster,
                proto -> new FoundCluster(proto.getFoundingId()));
        formats.encoder(
                SetReplicaWait.class,
                (command, out) -> out.getSetReplicaWaitBuilder()
                        .setProposerTerm(command.proposerTerm())
                        .setRemainingMillis(command.remainingMillis()));
        formats.decoder(
                CommandCase.SET_REPLICA_WAIT,
                LoggedCommand::getSetReplicaWait,
                proto -> new SetReplicaWait(proto.getProposerTerm(), proto.getRemainingMillis()));
        formats.encoder(CompareStates.class, ClusterCodec::encodeCompareStates);
        formats.decoder(CommandCase.COMPARE_STATES, LoggedCommand::getCompareStates, ClusterCodec::compareStates);
    }

    private static void encodeCompareStates(CompareStates command, LoggedCommand.Builder out) {
        var compare = out.getCompareStatesBuilder()
                .setProposerTerm(command.proposerTerm())
                .setLogIndex(command.logIndex());
        for (DigestReport report : command.reports()) {
            var one = compare.addReportsBuilder().setNodeId(text(report.nodeId(), "nodeId"));
            if (report.digest() != null) {
                one.setDigest(report.digest());
            }
        }
    }

    private static CompareStates compareStates(io.serviceregistry.proto.log.v1.CompareStates proto) {
        int count = proto.getReportsCount();
        requireAtMost(CompareStates.MAX_REPORTS, count, proto, "reports");
        List<DigestReport> reports = new ArrayList<>(count);
        for (StateReport report : proto.getReportsList()) {
            rejectUnknown(report);
            reports.add(new DigestReport(report.getNodeId(), report.hasDigest() ? report.getDigest() : null));
        }
        return new CompareStates(proto.getProposerTerm(), proto.getLogIndex(), reports);
    }

    static io.serviceregistry.proto.log.v1.ClusterSettings toProto(ClusterSettings settings) {
        return io.serviceregistry.proto.log.v1.ClusterSettings.newBuilder()
                .setGraceMillis(settings.graceMillis())
                .setRequestWindowMillis(settings.requestWindowMillis())
                .setMaxRememberedRequests(settings.maxStoredRequests())
                .setMaxInstancesPerService(settings.maxInstancesPerService())
                .setMaxInstances(settings.maxInstances())
                .setStormPercent(settings.massExpiryPercent())
                .setStormMinLapses(settings.massExpiryMinLeases())
                .setMaxHoldMillis(settings.maxPreservationMillis())
                .build();
    }

    static ClusterSettings settings(io.serviceregistry.proto.log.v1.ClusterSettings proto) {
        rejectUnknown(proto);
        return new ClusterSettings(
                proto.getGraceMillis(),
                proto.getRequestWindowMillis(),
                proto.getMaxRememberedRequests(),
                proto.getMaxInstancesPerService(),
                proto.getMaxInstances(),
                proto.getStormPercent(),
                proto.getStormMinLapses(),
                proto.getMaxHoldMillis());
    }

    static AgreementRecord toProto(DigestComparison comparison) {
        AgreementRecord.Builder proto = AgreementRecord.newBuilder().setComparedIndex(comparison.comparedIndex());
        for (NodeDigestStatus node : comparison.nodes()) {
            StandingRecord.Builder one = StandingRecord.newBuilder()
                    .setNodeId(text(node.nodeId(), "nodeId"))
                    .setAgreedIndex(node.matchedIndex())
                    .setDifferedIndex(node.divergedIndex());
            if (node.digest() != null) {
                one.setDigest(node.digest());
            }
            proto.addStandings(one);
        }
        return proto.build();
    }

    static DigestComparison comparison(AgreementRecord proto) {
        rejectUnknown(proto);
        List<NodeDigestStatus> nodes = new ArrayList<>(proto.getStandingsCount());
        for (StandingRecord node : proto.getStandingsList()) {
            rejectUnknown(node);
            nodes.add(new NodeDigestStatus(
                    node.getNodeId(),
                    node.hasDigest() ? node.getDigest() : null,
                    node.getAgreedIndex(),
                    node.getDifferedIndex()));
        }
        return new DigestComparison(proto.getComparedIndex(), nodes);
    }
}
