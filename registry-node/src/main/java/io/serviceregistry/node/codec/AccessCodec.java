package io.serviceregistry.node.codec;

import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.HistoryRecord;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.proto.log.v1.AccessRecord;
import io.serviceregistry.proto.log.v1.DeedRecord;
import io.serviceregistry.proto.log.v1.GrantRecord;
import java.util.List;
import org.pcollections.TreePMap;

/** Converts caller identities, grants and history records to and from protobuf, following the rules of {@link CommandCodec}. */
final class AccessCodec {
    private AccessCodec() {}

    static io.serviceregistry.proto.log.v1.Identity toProto(CallerIdentity caller) {
        var proto = io.serviceregistry.proto.log.v1.Identity.newBuilder()
                .setToken(FieldChecks.text(caller.token(), "token"))
                .setTokenHash(FieldChecks.text(caller.tokenHash(), "tokenHash"))
                .setAddress(FieldChecks.text(caller.address(), "address"));
        caller.names().forEach(name -> proto.addNames(FieldChecks.text(name, "name")));
        return proto.build();
    }

    static io.serviceregistry.proto.log.v1.SetGrant toProto(SetGrant command) {
        var proto = io.serviceregistry.proto.log.v1.SetGrant.newBuilder()
                .setWho(FieldChecks.text(command.principal(), "who"))
                .addAllRules(toProto(command.rules()))
                .setTokenHash(FieldChecks.text(command.tokenHash(), "tokenHash"));
        if (command.note() != null) {
            proto.setNote(FieldChecks.text(command.note(), "note"));
        }
        if (command.expiresAfterMillis() != null) {
            proto.setExpiresAfterMillis(command.expiresAfterMillis());
        }
        return proto.build();
    }

    static AccessRecord toProto(AccessPolicy access) {
        return AccessRecord.newBuilder()
                .setClosed(access.enforced())
                .setRevision(access.revision())
                .build();
    }

    static GrantRecord toProto(Grant grant) {
        return GrantRecord.newBuilder()
                .setWho(grant.principal())
                .addAllRules(toProto(grant.rules()))
                .setNote(grant.note())
                .setExpiresAtMillis(grant.expiresAtMillis())
                .setTokenHash(grant.tokenHash())
                .build();
    }

    static DeedRecord toProto(HistoryRecord historyRecord) {
        return DeedRecord.newBuilder()
                .setNumber(historyRecord.number())
                .setRevision(historyRecord.revision())
                .setWallMillis(historyRecord.wallMillis())
                .setKey(ModelCodec.toProto(historyRecord.key()))
                .setReason(historyRecord.reason().number())
                .setCaller(historyRecord.caller())
                .setAddress(historyRecord.address())
                .setDetail(historyRecord.detail())
                .build();
    }

    private static List<io.serviceregistry.proto.log.v1.Rule> toProto(List<AccessRule> rules) {
        return rules.stream()
                .map(rule -> io.serviceregistry.proto.log.v1.Rule.newBuilder()
                        .addAllVerbs(
                                rule.verbs().stream().map(AccessVerb::number).toList())
                        .setNamespace(FieldChecks.text(rule.namespace(), "namespace"))
                        .setService(FieldChecks.text(rule.service(), "service"))
                        .build())
                .toList();
    }

    static CallerIdentity identity(io.serviceregistry.proto.log.v1.Identity proto) {
        FieldChecks.rejectUnknown(proto);
        return new CallerIdentity(proto.getNamesList(), proto.getToken(), proto.getTokenHash(), proto.getAddress());
    }

    static SetGrant setGrant(io.serviceregistry.proto.log.v1.SetGrant proto) {
        FieldChecks.rejectUnknown(proto);
        return new SetGrant(
                proto.getWho(),
                proto.getRulesList().stream().map(AccessCodec::rule).toList(),
                proto.hasNote() ? proto.getNote() : null,
                proto.hasExpiresAfterMillis() ? proto.getExpiresAfterMillis() : null,
                proto.getTokenHash());
    }

    static RevokeGrant revokeGrant(io.serviceregistry.proto.log.v1.RevokeGrant proto) {
        FieldChecks.rejectUnknown(proto);
        return new RevokeGrant(proto.getWho());
    }

    static SetClosed setClosed(io.serviceregistry.proto.log.v1.SetClosed proto) {
        FieldChecks.rejectUnknown(proto);
        return new SetClosed(proto.getClosed());
    }

    static AccessPolicy access(AccessRecord proto, TreePMap<String, Grant> grants) {
        FieldChecks.rejectUnknown(proto);
        return new AccessPolicy(proto.getClosed(), proto.getRevision(), grants);
    }

    static Grant grant(GrantRecord proto) {
        FieldChecks.rejectUnknown(proto);
        return new Grant(
                proto.getWho(),
                proto.getRulesList().stream().map(AccessCodec::rule).toList(),
                proto.getNote(),
                proto.getExpiresAtMillis(),
                proto.getTokenHash());
    }

    static HistoryRecord historyRecord(DeedRecord proto, ValueInterner shared) {
        FieldChecks.rejectUnknown(proto);
        FieldChecks.require(proto.hasKey(), proto, "key");
        InstanceKey key = ModelCodec.key(proto.getKey());
        return new HistoryRecord(
                proto.getNumber(),
                proto.getRevision(),
                proto.getWallMillis(),
                InstanceKey.of(
                        shared.text(key.service().namespace()),
                        shared.text(key.service().service()),
                        key.instanceId()),
                SnapshotRecordCodec.reason(proto.getReason(), proto),
                shared.text(proto.getCaller()),
                shared.text(proto.getAddress()),
                shared.text(proto.getDetail()));
    }

    private static AccessRule rule(io.serviceregistry.proto.log.v1.Rule proto) {
        FieldChecks.rejectUnknown(proto);
        List<AccessVerb> verbs = proto.getVerbsList().stream()
                .map(number -> AccessVerb.find(number)
                        .orElseThrow(() -> FieldChecks.corrupt(proto, "verb: " + number + " (expected: a known one)")))
                .toList();
        return new AccessRule(verbs, proto.getNamespace(), proto.getService());
    }
}
