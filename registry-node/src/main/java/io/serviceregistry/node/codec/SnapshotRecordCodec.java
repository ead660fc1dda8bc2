package io.serviceregistry.node.codec;

import com.google.protobuf.Message;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.state.PreservedService;
import io.serviceregistry.node.core.catalog.state.RecentExpiry;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.cluster.state.NodeDigestStatus;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kernel.ClientSession;
import io.serviceregistry.node.core.kernel.CompletedRequest;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.state.ReplacedLease;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.proto.log.v1.AgreementRecord;
import io.serviceregistry.proto.log.v1.ClientRecord;
import io.serviceregistry.proto.log.v1.HoldRecord;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.LapseRecord;
import io.serviceregistry.proto.log.v1.LeaseRecord;
import io.serviceregistry.proto.log.v1.OverrideRecord;
import io.serviceregistry.proto.log.v1.ReplacedLeaseRecord;
import io.serviceregistry.proto.log.v1.RequestRecord;
import io.serviceregistry.proto.log.v1.ServiceRecord;
import io.serviceregistry.proto.log.v1.SnapshotHeader;
import io.serviceregistry.proto.log.v1.StandingRecord;
import io.serviceregistry.proto.log.v1.WideOverrideRecord;
import java.util.ArrayList;
import java.util.List;

/** Converts individual values of the replicated state to and from the records of snapshot.proto. */
final class SnapshotRecordCodec {
    private static final ChangeReason[] REASONS = ChangeReason.values();

    private SnapshotRecordCodec() {}

    static SnapshotHeader header(StateImage image, String clusterId) {
        StateImage.Scalars scalars = image.scalars();
        SnapshotHeader.Builder proto = SnapshotHeader.newBuilder()
                .setFormat(StateImageCodec.FORMAT)
                .setClusterId(FieldChecks.text(clusterId, "clusterId"))
                .setTerm(scalars.term())
                .setLogIndex(scalars.logIndex())
                .setRevision(scalars.revision())
                .setTimeMillis(scalars.timeMillis())
                .setNextLeaseId(scalars.nextLeaseId())
                .setGraceUntilMillis(scalars.graceUntilMillis())
                .setSettings(ModelCodec.toProto(scalars.settings()))
                .setBegunTerm(scalars.startedTerm())
                .setForgottenUntilMillis(scalars.requestCutoffMillis())
                .setFoundingId(scalars.bootstrapId())
                .setDigest(image.digest());
        if (scalars.featureLevel() != FeatureLevel.FIRST) {
            proto.setFeatureLevel(scalars.featureLevel());
        }
        return proto.build();
    }

    static StateImage.Scalars scalars(SnapshotHeader proto) {
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasSettings(), proto, "settings");
        return new StateImage.Scalars(
                proto.getTerm(),
                proto.getLogIndex(),
                proto.getRevision(),
                proto.getTimeMillis(),
                proto.getNextLeaseId(),
                proto.getGraceUntilMillis(),
                proto.getBegunTerm(),
                proto.getForgottenUntilMillis(),
                ModelCodec.settings(proto.getSettings()),
                featureLevel(proto),
                proto.getFoundingId());
    }

    private static int featureLevel(SnapshotHeader proto) {
        if (proto.hasFeatureLevel() && proto.getFeatureLevel() <= FeatureLevel.FIRST) {
            throw FieldChecks.corrupt(
                    proto, "feature_level: " + proto.getFeatureLevel() + " (expected: 2 or more, or absent)");
        }
        return proto.hasFeatureLevel() ? proto.getFeatureLevel() : FeatureLevel.FIRST;
    }

    static AgreementRecord toProto(DigestComparison comparison) {
        AgreementRecord.Builder proto = AgreementRecord.newBuilder().setComparedIndex(comparison.comparedIndex());
        for (NodeDigestStatus node : comparison.nodes()) {
            StandingRecord.Builder one = StandingRecord.newBuilder()
                    .setNodeId(FieldChecks.text(node.nodeId(), "nodeId"))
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
        FieldChecks.rejectUnknown(proto);
        List<NodeDigestStatus> nodes = new ArrayList<>(proto.getStandingsCount());
        for (StandingRecord node : proto.getStandingsList()) {
            FieldChecks.rejectUnknown(node);
            nodes.add(new NodeDigestStatus(
                    node.getNodeId(),
                    node.hasDigest() ? node.getDigest() : null,
                    node.getAgreedIndex(),
                    node.getDifferedIndex()));
        }
        return new DigestComparison(proto.getComparedIndex(), nodes);
    }

    static ServiceRecord toProto(Service service) {
        return ServiceRecord.newBuilder()
                .setNamespace(FieldChecks.text(service.key().namespace(), "namespace"))
                .setService(FieldChecks.text(service.key().service(), "service"))
                .setModifiedRevision(service.modifiedRevision())
                .build();
    }

    static ServiceKey service(ServiceRecord proto) {
        FieldChecks.rejectUnknown(proto);
        return new ServiceKey(proto.getNamespace(), proto.getService());
    }

    static InstanceRecord toProto(Instance instance) {
        InstanceRecord.Builder proto = InstanceRecord.newBuilder()
                .setSpec(ModelCodec.toProto(instance.spec()))
                .setLeaseId(instance.leaseId())
                .setRegisteredRevision(instance.registeredRevision())
                .setModifiedRevision(instance.modifiedRevision())
                .setRegisteredAtMillis(instance.registeredAtMillis())
                .setModifiedAtMillis(instance.modifiedAtMillis())
                .setReason(instance.reason().number())
                .setLapses(instance.expiryCount());
        if (instance.expired()) {
            proto.setLapsedAtMillis(instance.expiredAtMillis());
        }
        return proto.build();
    }

    /** Decodes an instance, reusing its service's key object and interning the values that it has in common with other instances. */
    static Instance instance(InstanceRecord proto, ServiceKey service, ValueInterner interner) {
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasSpec(), proto, "spec");
        FieldChecks.require(proto.getSpec().hasKey(), proto, "spec.key");
        InstanceKey key = ModelCodec.key(proto.getSpec().getKey(), service);
        if (!key.service().equals(service)) {
            throw FieldChecks.corrupt(proto, "service: " + key.service() + " (expected: " + service + ')');
        }
        if (proto.hasLapsedAtMillis() && proto.getLapsedAtMillis() == Instance.NOT_EXPIRED) {
            throw FieldChecks.corrupt(proto, "lapsed_at_millis: " + Instance.NOT_EXPIRED + " (expected: a time)");
        }
        return new Instance(
                interner.intern(ModelCodec.spec(proto.getSpec(), key)),
                proto.getLeaseId(),
                proto.getRegisteredRevision(),
                proto.getModifiedRevision(),
                proto.getRegisteredAtMillis(),
                proto.getModifiedAtMillis(),
                reason(proto.getReason(), proto),
                proto.getLapses(),
                proto.hasLapsedAtMillis() ? proto.getLapsedAtMillis() : Instance.NOT_EXPIRED);
    }

    static ChangeReason reason(int number, Message proto) {
        for (ChangeReason reason : REASONS) {
            if (reason.number() == number) {
                return reason;
            }
        }
        throw FieldChecks.corrupt(proto, "reason: " + number + " (expected: a known one)");
    }

    static LeaseRecord toProto(Lease lease) {
        LeaseRecord.Builder proto = LeaseRecord.newBuilder()
                .setLeaseId(lease.id())
                .setKey(ModelCodec.toProto(lease.key()))
                .setTtlMillis(lease.ttlMillis())
                .setRenewals(lease.renewals());
        if (lease.deadlineMillis() != Lease.NO_DEADLINE) {
            proto.setDeadlineMillis(lease.deadlineMillis());
        }
        return proto.build();
    }

    static Lease lease(LeaseRecord proto, InstanceKey key) {
        FieldChecks.rejectUnknown(proto);
        return new Lease(
                proto.getLeaseId(),
                key,
                proto.getTtlMillis(),
                proto.hasDeadlineMillis() ? proto.getDeadlineMillis() : Lease.NO_DEADLINE,
                proto.getRenewals());
    }

    static OverrideRecord toProto(StatusOverride override) {
        return OverrideRecord.newBuilder()
                .setKey(OverrideScopeCodec.key(override.scope()))
                .setStatus(ModelCodec.toProto(override.status()))
                .setReason(FieldChecks.text(override.reason(), "reason"))
                .setOwner(FieldChecks.text(override.owner(), "owner"))
                .setExpiresAtMillis(override.expiresAtMillis())
                .build();
    }

    static StatusOverride override(OverrideRecord proto) {
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasKey(), proto, "key");
        return new StatusOverride(
                OverrideScope.of(ModelCodec.key(proto.getKey())),
                ModelCodec.status(proto.getStatus(), "OverrideRecord"),
                proto.getReason(),
                proto.getOwner(),
                proto.getExpiresAtMillis());
    }

    static WideOverrideRecord toWideProto(StatusOverride override) {
        return WideOverrideRecord.newBuilder()
                .setScope(OverrideScopeCodec.wide(override.scope()))
                .setStatus(ModelCodec.toProto(override.status()))
                .setReason(FieldChecks.text(override.reason(), "reason"))
                .setOwner(FieldChecks.text(override.owner(), "owner"))
                .setExpiresAtMillis(override.expiresAtMillis())
                .build();
    }

    static StatusOverride override(WideOverrideRecord proto) {
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasScope(), proto, "scope");
        return new StatusOverride(
                OverrideScopeCodec.wide(proto.getScope()),
                ModelCodec.status(proto.getStatus(), "WideOverrideRecord"),
                proto.getReason(),
                proto.getOwner(),
                proto.getExpiresAtMillis());
    }

    static LapseRecord toProto(RecentExpiry expiry) {
        return LapseRecord.newBuilder()
                .setLeaseId(expiry.leaseId())
                .setNamespace(FieldChecks.text(expiry.service().namespace(), "namespace"))
                .setService(FieldChecks.text(expiry.service().service(), "service"))
                .setCountsUntilMillis(expiry.countsUntilMillis())
                .setRemoved(expiry.removed())
                .setZone(FieldChecks.text(expiry.zone(), "zone"))
                .build();
    }

    static RecentExpiry expiry(LapseRecord proto) {
        FieldChecks.rejectUnknown(proto);
        ServiceKey service = new ServiceKey(proto.getNamespace(), proto.getService());
        return new RecentExpiry(
                proto.getLeaseId(), service, proto.getCountsUntilMillis(), proto.getRemoved(), proto.getZone());
    }

    static HoldRecord toProto(PreservedService preserved) {
        return HoldRecord.newBuilder()
                .setNamespace(FieldChecks.text(preserved.service().namespace(), "namespace"))
                .setService(FieldChecks.text(preserved.service().service(), "service"))
                .setUntilMillis(preserved.untilMillis())
                .setEnough(preserved.minLive())
                .build();
    }

    static PreservedService preserved(HoldRecord proto) {
        FieldChecks.rejectUnknown(proto);
        return new PreservedService(
                new ServiceKey(proto.getNamespace(), proto.getService()), proto.getUntilMillis(), proto.getEnough());
    }

    static ClientRecord toProto(ClientSession client) {
        return ClientRecord.newBuilder()
                .setClientId(FieldChecks.text(client.id(), "clientId"))
                .setLowestUnanswered(client.lowestPending())
                .setCheckAtMillis(client.cleanupAtMillis())
                .build();
    }

    static ClientSession client(ClientRecord proto) {
        FieldChecks.rejectUnknown(proto);
        return new ClientSession(proto.getClientId(), proto.getLowestUnanswered(), proto.getCheckAtMillis());
    }

    static RequestRecord toProto(CompletedRequest request) {
        CommandPosition position = request.result().position();
        return RequestRecord.newBuilder()
                .setClientId(FieldChecks.text(request.key().clientId(), "clientId"))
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
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasOutcome(), proto, "outcome");
        CommandPosition position = new CommandPosition(
                proto.getRevision(), proto.getLogIndex(), proto.getCommandIndex(), proto.getAppliedAtMillis());
        return new CompletedRequest(
                new CompletedRequest.Key(clientId, proto.getSequence()),
                proto.getFingerprint(),
                new CommandResult(position, OutcomeCodec.fromProto(proto.getOutcome())));
    }

    static ReplacedLeaseRecord toProto(ReplacedLease lease) {
        return ReplacedLeaseRecord.newBuilder()
                .setLeaseId(lease.id())
                .setKey(ModelCodec.toProto(lease.key()))
                .build();
    }

    static ReplacedLease replacedLease(ReplacedLeaseRecord proto) {
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasKey(), proto, "key");
        return new ReplacedLease(proto.getLeaseId(), ModelCodec.key(proto.getKey()));
    }
}
