package io.serviceregistry.node.peer;

import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.node.membership.BootstrapConsent;
import io.serviceregistry.node.membership.MembershipInfo;
import io.serviceregistry.node.membership.MembershipRecord;
import io.serviceregistry.node.membership.NodeMembershipPhase;
import io.serviceregistry.proto.peer.v1.MembershipPhase;
import io.serviceregistry.proto.peer.v1.Standing;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Converts a node's identity and membership state to and from the peer schema. */
final class MembershipInfoMapper {
    private static final String PREFIX = "MEMBERSHIP_PHASE_";
    private static final Map<NodeMembershipPhase, MembershipPhase> TO_SCHEMA =
            ProtoEnumMapper.toSchema(NodeMembershipPhase.class, MembershipPhase.class, PREFIX);
    private static final Map<MembershipPhase, NodeMembershipPhase> FROM_SCHEMA =
            ProtoEnumMapper.fromSchema(NodeMembershipPhase.class, MembershipPhase.class, PREFIX);

    private MembershipInfoMapper() {}

    static Standing toSchema(MembershipInfo info) {
        return Standing.newBuilder()
                .setNodeId(info.nodeId())
                .setIncarnation(info.record().incarnation())
                .setPhase(ProtoEnumMapper.of(TO_SCHEMA, info.record().phase()))
                .putAllFounders(info.record().bootstrapNodes())
                .addAllConfigured(info.configured())
                .setRestored(info.record().restored())
                .setForbidsBootstrap(info.consent() != BootstrapConsent.ALWAYS)
                .setCalledByCluster(info.consent() == BootstrapConsent.NEVER)
                .build();
    }

    /** Converts a received membership state. Throws if this version does not support its phase, since no decision may be based on it. */
    static MembershipInfo fromSchema(Standing info) {
        NodeMembershipPhase phase = ProtoEnumMapper.of(FROM_SCHEMA, info.getPhase());
        var record = new MembershipRecord(
                info.getIncarnation(), phase, new TreeMap<>(info.getFoundersMap()), info.getRestored());
        return new MembershipInfo(info.getNodeId(), new TreeSet<>(info.getConfiguredList()), record, consentOf(info));
    }

    private static BootstrapConsent consentOf(Standing info) {
        if (info.getCalledByCluster()) {
            return BootstrapConsent.NEVER;
        }
        return info.getForbidsBootstrap() ? BootstrapConsent.ON_REQUEST : BootstrapConsent.ALWAYS;
    }
}
