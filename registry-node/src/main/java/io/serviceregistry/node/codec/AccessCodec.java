package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.corrupt;
import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.text;

import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.RecordTokenUses;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.RotateToken;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.access.TokenSecret;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.proto.log.v1.AccessRecord;
import io.serviceregistry.proto.log.v1.GrantRecord;
import io.serviceregistry.proto.log.v1.Identity;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase;
import io.serviceregistry.proto.log.v1.Rule;
import java.util.ArrayList;
import java.util.List;
import org.pcollections.TreePMap;

/** Converts caller identities, and the commands and snapshot records of the access control domain, to and from protobuf. */
final class AccessCodec {
    private AccessCodec() {}

    static void register(CommandCodecRegistry formats) {
        formats.encoder(SetGrant.class, AccessCodec::encodeSetGrant);
        formats.decoder(CommandCase.SET_GRANT, LoggedCommand::getSetGrant, AccessCodec::setGrant);
        formats.encoder(
                RevokeGrant.class,
                (command, out) -> out.getRevokeGrantBuilder()
                        .setWho(text(command.principal(), "who"))
                        .setIfEtag(command.ifEtag()));
        formats.decoder(
                CommandCase.REVOKE_GRANT,
                LoggedCommand::getRevokeGrant,
                proto -> new RevokeGrant(proto.getWho(), proto.getIfEtag()));
        formats.encoder(RotateToken.class, AccessCodec::encodeRotateToken);
        formats.decoder(
                CommandCase.ROTATE_TOKEN,
                LoggedCommand::getRotateToken,
                proto -> new RotateToken(
                        proto.getWho(),
                        proto.getTokenHash(),
                        proto.getOverlapMillis(),
                        proto.hasExpiresAfterMillis() ? proto.getExpiresAfterMillis() : null));
        formats.encoder(RecordTokenUses.class, AccessCodec::encodeUses);
        formats.decoder(
                CommandCase.RECORD_TOKEN_USES,
                LoggedCommand::getRecordTokenUses,
                proto -> new RecordTokenUses(proto.getUsesList().stream()
                        .map(AccessCodec::identity)
                        .map(use -> new RecordTokenUses.Use(use.token(), use.tokenHash()))
                        .toList()));
        formats.encoder(
                SetClosed.class, (command, out) -> out.getSetClosedBuilder().setClosed(command.enforced()));
        formats.decoder(CommandCase.SET_CLOSED, LoggedCommand::getSetClosed, proto -> new SetClosed(proto.getClosed()));
    }

    private static void encodeSetGrant(SetGrant command, LoggedCommand.Builder out) {
        var proto = out.getSetGrantBuilder()
                .setWho(text(command.principal(), "who"))
                .addAllRules(toProto(command.rules()))
                .setTokenHash(text(command.tokenHash(), "tokenHash"));
        if (command.note() != null) {
            proto.setNote(text(command.note(), "note"));
        }
        if (command.expiresAfterMillis() != null) {
            proto.setExpiresAfterMillis(command.expiresAfterMillis());
        }
    }

    private static void encodeRotateToken(RotateToken command, LoggedCommand.Builder out) {
        var proto = out.getRotateTokenBuilder()
                .setWho(text(command.principal(), "who"))
                .setTokenHash(text(command.tokenHash(), "tokenHash"))
                .setOverlapMillis(command.overlapMillis());
        if (command.expiresAfterMillis() != null) {
            proto.setExpiresAfterMillis(command.expiresAfterMillis());
        }
    }

    private static void encodeUses(RecordTokenUses command, LoggedCommand.Builder out) {
        var proto = out.getRecordTokenUsesBuilder();
        command.uses()
                .forEach(use ->
                        proto.addUses(toProto(new CallerIdentity(List.of(), use.principal(), use.tokenHash(), ""))));
    }

    static Identity toProto(CallerIdentity caller) {
        var proto = Identity.newBuilder()
                .setToken(text(caller.token(), "token"))
                .setTokenHash(text(caller.tokenHash(), "tokenHash"))
                .setAddress(text(caller.address(), "address"))
                .setUser(text(caller.user(), "user"));
        caller.names().forEach(name -> proto.addNames(text(name, "name")));
        return proto.build();
    }

    static AccessRecord toProto(AccessPolicy access) {
        return AccessRecord.newBuilder()
                .setClosed(access.enforced())
                .setRevision(access.revision())
                .build();
    }

    static GrantRecord toProto(Grant grant) {
        var proto = GrantRecord.newBuilder()
                .setWho(grant.principal())
                .addAllRules(toProto(grant.rules()))
                .setNote(grant.note())
                .setExpiresAtMillis(grant.expiresAtMillis());
        grant.secrets().stream()
                .findFirst()
                .ifPresent(current -> proto.setTokenHash(current.hash())
                        .setCreatedAtUnixMillis(current.createdAtUnixMillis())
                        .setLastUsedAtUnixMillis(current.lastUsedAtUnixMillis()));
        grant.previousSecrets()
                .forEach(previous -> proto.addPreviousSecretsBuilder()
                        .setTokenHash(previous.hash())
                        .setCreatedAtUnixMillis(previous.createdAtUnixMillis())
                        .setLastUsedAtUnixMillis(previous.lastUsedAtUnixMillis())
                        .setExpiresAtMillis(previous.expiresAtMillis()));
        return proto.build();
    }

    private static List<Rule> toProto(List<AccessRule> rules) {
        return rules.stream()
                .map(rule -> Rule.newBuilder()
                        .addAllVerbs(
                                rule.verbs().stream().map(AccessVerb::number).toList())
                        .setNamespace(text(rule.namespace(), "namespace"))
                        .setService(text(rule.service(), "service"))
                        .build())
                .toList();
    }

    static CallerIdentity identity(Identity proto) {
        rejectUnknown(proto);
        return new CallerIdentity(
                proto.getNamesList(), proto.getToken(), proto.getTokenHash(), proto.getAddress(), proto.getUser());
    }

    private static SetGrant setGrant(io.serviceregistry.proto.log.v1.SetGrant proto) {
        return new SetGrant(
                proto.getWho(),
                proto.getRulesList().stream().map(AccessCodec::rule).toList(),
                proto.hasNote() ? proto.getNote() : null,
                proto.hasExpiresAfterMillis() ? proto.getExpiresAfterMillis() : null,
                proto.getTokenHash());
    }

    static AccessPolicy access(AccessRecord proto, TreePMap<String, Grant> grants) {
        rejectUnknown(proto);
        return new AccessPolicy(proto.getClosed(), proto.getRevision(), grants);
    }

    static Grant grant(GrantRecord proto) {
        rejectUnknown(proto);
        List<TokenSecret> secrets = new ArrayList<>();
        if (!proto.getTokenHash().isEmpty()) {
            secrets.add(new TokenSecret(
                    proto.getTokenHash(),
                    proto.getCreatedAtUnixMillis(),
                    proto.getLastUsedAtUnixMillis(),
                    Grant.NEVER));
        }
        for (var previous : proto.getPreviousSecretsList()) {
            rejectUnknown(previous);
            secrets.add(new TokenSecret(
                    previous.getTokenHash(),
                    previous.getCreatedAtUnixMillis(),
                    previous.getLastUsedAtUnixMillis(),
                    previous.getExpiresAtMillis()));
        }
        return new Grant(
                proto.getWho(),
                proto.getRulesList().stream().map(AccessCodec::rule).toList(),
                proto.getNote(),
                proto.getExpiresAtMillis(),
                secrets);
    }

    private static AccessRule rule(Rule proto) {
        rejectUnknown(proto);
        List<AccessVerb> verbs = proto.getVerbsList().stream()
                .map(number -> AccessVerb.find(number)
                        .orElseThrow(() -> corrupt(proto, "verb: " + number + " (expected: a known one)")))
                .toList();
        return new AccessRule(verbs, proto.getNamespace(), proto.getService());
    }
}
