package io.serviceregistry.node.codec;

import io.serviceregistry.node.core.access.Access;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.core.access.Rule;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.RevokeGrant;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.command.SetGrant;
import io.serviceregistry.node.core.model.Deed;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.proto.log.v1.AccessRecord;
import io.serviceregistry.proto.log.v1.DeedRecord;
import io.serviceregistry.proto.log.v1.GrantRecord;
import java.util.List;
import org.pcollections.TreePMap;

/** Converts caller identities, grants and history records to and from protobuf, following the rules of {@link CommandCodec}. */
final class AccessCodec {
    private AccessCodec() {}

    static io.serviceregistry.proto.log.v1.Identity toProto(Identity caller) {
        var proto = io.serviceregistry.proto.log.v1.Identity.newBuilder()
                .setToken(Fields.text(caller.token(), "token"))
                .setTokenHash(Fields.text(caller.tokenHash(), "tokenHash"))
                .setAddress(Fields.text(caller.address(), "address"));
        caller.names().forEach(name -> proto.addNames(Fields.text(name, "name")));
        return proto.build();
    }

    static io.serviceregistry.proto.log.v1.SetGrant toProto(SetGrant command) {
        var proto = io.serviceregistry.proto.log.v1.SetGrant.newBuilder()
                .setWho(Fields.text(command.who(), "who"))
                .addAllRules(toProto(command.rules()))
                .setTokenHash(Fields.text(command.tokenHash(), "tokenHash"));
        if (command.note() != null) {
            proto.setNote(Fields.text(command.note(), "note"));
        }
        if (command.expiresAfterMillis() != null) {
            proto.setExpiresAfterMillis(command.expiresAfterMillis());
        }
        return proto.build();
    }

    static AccessRecord toProto(Access access) {
        return AccessRecord.newBuilder()
                .setClosed(access.closed())
                .setRevision(access.revision())
                .build();
    }

    static GrantRecord toProto(Grant grant) {
        return GrantRecord.newBuilder()
                .setWho(grant.who())
                .addAllRules(toProto(grant.rules()))
                .setNote(grant.note())
                .setExpiresAtMillis(grant.expiresAtMillis())
                .setTokenHash(grant.tokenHash())
                .build();
    }

    static DeedRecord toProto(Deed deed) {
        return DeedRecord.newBuilder()
                .setNumber(deed.number())
                .setRevision(deed.revision())
                .setWallMillis(deed.wallMillis())
                .setKey(ModelCodec.toProto(deed.key()))
                .setReason(deed.reason().number())
                .setCaller(deed.caller())
                .setAddress(deed.address())
                .setDetail(deed.detail())
                .build();
    }

    private static List<io.serviceregistry.proto.log.v1.Rule> toProto(List<Rule> rules) {
        return rules.stream()
                .map(rule -> io.serviceregistry.proto.log.v1.Rule.newBuilder()
                        .addAllVerbs(rule.verbs().stream().map(Verb::number).toList())
                        .setNamespace(Fields.text(rule.namespace(), "namespace"))
                        .setService(Fields.text(rule.service(), "service"))
                        .build())
                .toList();
    }

    static Identity identity(io.serviceregistry.proto.log.v1.Identity proto) {
        Fields.refuseUnknown(proto);
        return new Identity(proto.getNamesList(), proto.getToken(), proto.getTokenHash(), proto.getAddress());
    }

    static SetGrant setGrant(io.serviceregistry.proto.log.v1.SetGrant proto) {
        Fields.refuseUnknown(proto);
        return new SetGrant(
                proto.getWho(),
                proto.getRulesList().stream().map(AccessCodec::rule).toList(),
                proto.hasNote() ? proto.getNote() : null,
                proto.hasExpiresAfterMillis() ? proto.getExpiresAfterMillis() : null,
                proto.getTokenHash());
    }

    static RevokeGrant revokeGrant(io.serviceregistry.proto.log.v1.RevokeGrant proto) {
        Fields.refuseUnknown(proto);
        return new RevokeGrant(proto.getWho());
    }

    static SetClosed setClosed(io.serviceregistry.proto.log.v1.SetClosed proto) {
        Fields.refuseUnknown(proto);
        return new SetClosed(proto.getClosed());
    }

    static Access access(AccessRecord proto, TreePMap<String, Grant> grants) {
        Fields.refuseUnknown(proto);
        return new Access(proto.getClosed(), proto.getRevision(), grants);
    }

    static Grant grant(GrantRecord proto) {
        Fields.refuseUnknown(proto);
        return new Grant(
                proto.getWho(),
                proto.getRulesList().stream().map(AccessCodec::rule).toList(),
                proto.getNote(),
                proto.getExpiresAtMillis(),
                proto.getTokenHash());
    }

    static Deed deed(DeedRecord proto, SharedValues shared) {
        Fields.refuseUnknown(proto);
        Fields.require(proto.hasKey(), proto, "key");
        InstanceKey key = ModelCodec.key(proto.getKey());
        return new Deed(
                proto.getNumber(),
                proto.getRevision(),
                proto.getWallMillis(),
                InstanceKey.of(
                        shared.text(key.service().namespace()),
                        shared.text(key.service().service()),
                        key.instanceId()),
                RecordCodec.reason(proto.getReason(), proto),
                shared.text(proto.getCaller()),
                shared.text(proto.getAddress()),
                shared.text(proto.getDetail()));
    }

    private static Rule rule(io.serviceregistry.proto.log.v1.Rule proto) {
        Fields.refuseUnknown(proto);
        List<Verb> verbs = proto.getVerbsList().stream()
                .map(number -> Verb.find(number)
                        .orElseThrow(() -> Fields.corrupt(proto, "verb: " + number + " (expected: a known one)")))
                .toList();
        return new Rule(verbs, proto.getNamespace(), proto.getService());
    }
}
