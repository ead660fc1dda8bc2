package io.serviceregistry.node.api.message;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.auth.MissingPermissionTracker;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.RotateToken;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.proto.v1.MissingRight;
import io.serviceregistry.proto.v1.RotateTokenRequest;
import io.serviceregistry.proto.v1.SetAccessModeRequest;
import io.serviceregistry.proto.v1.SetGrantRequest;
import io.serviceregistry.proto.v1.TokenSecret;
import java.util.ArrayList;
import java.util.List;

/** Converts grants to and from the messages of the public API. Token hashes are never included in a response. */
public final class AccessControlMapper {
    private AccessControlMapper() {}

    public static SetGrant command(SetGrantRequest request) {
        List<AccessRule> rules = new ArrayList<>();
        for (var rule : request.getRulesList()) {
            String field = "rules[" + rules.size() + "].verbs";
            rules.add(new AccessRule(
                    rule.getVerbsValueList().stream()
                            .map(number -> verb(field, number))
                            .toList(),
                    rule.getNamespace(),
                    rule.getService()));
        }
        return new SetGrant(
                request.getWho(),
                rules,
                request.hasNote() ? request.getNote() : null,
                request.hasExpiresAfterMillis() ? request.getExpiresAfterMillis() : null,
                request.getTokenHash());
    }

    public static RotateToken command(RotateTokenRequest request) {
        if (!request.hasOverlapMillis()) {
            throw FieldValidationException.describing(
                    "overlap_millis", "absent", "a time, or 0 to revoke the previous secrets at once");
        }
        return new RotateToken(
                request.getWho(),
                request.getTokenHash(),
                request.getOverlapMillis(),
                request.hasExpiresAfterMillis() ? request.getExpiresAfterMillis() : null);
    }

    private static AccessVerb verb(String field, int number) {
        return AccessVerb.find(number)
                .orElseThrow(() -> new FieldValidationException(
                        field,
                        Integer.toString(number),
                        "DISCOVER, REGISTER, OPERATE, INSPECT, ADMIN, BACKUP, LOCK, KV_READ or KV_WRITE"));
    }

    public static boolean closed(SetAccessModeRequest request) {
        return switch (request.getMode()) {
            case ACCESS_MODE_CLOSED -> true;
            case ACCESS_MODE_OPEN -> false;
            case ACCESS_MODE_UNSPECIFIED, UNRECOGNIZED ->
                throw new FieldValidationException("mode", Integer.toString(request.getModeValue()), "OPEN or CLOSED");
        };
    }

    public static List<io.serviceregistry.proto.v1.Rule> rules(List<AccessRule> rules) {
        return rules.stream()
                .map(rule -> io.serviceregistry.proto.v1.Rule.newBuilder()
                        .addAllVerbsValue(
                                rule.verbs().stream().map(AccessVerb::number).toList())
                        .setNamespace(rule.namespace())
                        .setService(rule.service())
                        .build())
                .toList();
    }

    /** Omits the entity tag at a feature level at which a revocation cannot check it. */
    public static io.serviceregistry.proto.v1.Grant grant(Grant grant, int featureLevel) {
        return io.serviceregistry.proto.v1.Grant.newBuilder()
                .setWho(grant.principal())
                .addAllRules(rules(grant.rules()))
                .setNote(grant.note())
                .setExpiresAtMillis(grant.expiresAtMillis())
                .setEtag(featureLevel >= FeatureLevel.CONDITIONAL_REMOVALS ? grant.etag() : 0)
                .addAllSecrets(grant.secrets().stream()
                        .map(secret -> TokenSecret.newBuilder()
                                .setCreatedAtUnixMillis(secret.createdAtUnixMillis())
                                .setExpiresAtMillis(secret.expiresAtMillis())
                                .setLastUsedAtUnixMillis(secret.lastUsedAtUnixMillis())
                                .build())
                        .toList())
                .build();
    }

    public static MissingRight missing(MissingPermissionTracker.MissingPermission missing) {
        boolean many = missing.caller().names().size() > AdmittedRequest.MAX_RECORDED_NAMES;
        return MissingRight.newBuilder()
                .setCaller(many ? missing.caller().describe() : missing.caller().toString())
                .setAddress(missing.caller().address())
                .setCall(missing.call())
                .setMissing(missing.missing())
                .setAllowedAsAnonymous(missing.allowedAsAnonymous())
                .setCalls(missing.calls())
                .setAgeMillis(missing.ageMillis())
                .build();
    }
}
