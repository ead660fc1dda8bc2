package io.serviceregistry.node.protocol.grpc.service;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.auth.MissingPermissionTracker;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.proto.v1.HistoryEntry;
import io.serviceregistry.proto.v1.MissingRight;
import io.serviceregistry.proto.v1.SetAccessModeRequest;
import io.serviceregistry.proto.v1.SetGrantRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts grants and service history entries to and from the messages of the public API. Token hashes are never included in a response.
 */
final class AccessControlMapper {
    private AccessControlMapper() {}

    static SetGrant command(SetGrantRequest request) {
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

    private static AccessVerb verb(String field, int number) {
        return AccessVerb.find(number)
                .orElseThrow(() -> new FieldValidationException(
                        field,
                        Integer.toString(number),
                        "DISCOVER, REGISTER, OPERATE, INSPECT, ADMIN, LOCK, KV_READ or KV_WRITE"));
    }

    static boolean closed(SetAccessModeRequest request) {
        return switch (request.getMode()) {
            case ACCESS_MODE_CLOSED -> true;
            case ACCESS_MODE_OPEN -> false;
            case ACCESS_MODE_UNSPECIFIED, UNRECOGNIZED ->
                throw new FieldValidationException("mode", Integer.toString(request.getModeValue()), "OPEN or CLOSED");
        };
    }

    static List<io.serviceregistry.proto.v1.Rule> rules(List<AccessRule> rules) {
        return rules.stream()
                .map(rule -> io.serviceregistry.proto.v1.Rule.newBuilder()
                        .addAllVerbsValue(
                                rule.verbs().stream().map(AccessVerb::number).toList())
                        .setNamespace(rule.namespace())
                        .setService(rule.service())
                        .build())
                .toList();
    }

    static io.serviceregistry.proto.v1.Grant grant(Grant grant) {
        return io.serviceregistry.proto.v1.Grant.newBuilder()
                .setWho(grant.principal())
                .addAllRules(rules(grant.rules()))
                .setNote(grant.note())
                .setExpiresAtMillis(grant.expiresAtMillis())
                .build();
    }

    static MissingRight missing(MissingPermissionTracker.MissingPermission missing) {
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

    static HistoryEntry entry(ChangeHistoryRecord deed) {
        return HistoryEntry.newBuilder()
                .setRevision(deed.revision())
                .setWallMillis(deed.wallMillis())
                .setInstanceId(deed.key().instanceId())
                .setReasonValue(deed.reason().number())
                .setCaller(deed.caller())
                .setUser(deed.user())
                .setAddress(deed.address())
                .setDetail(deed.detail())
                .setNamespace(deed.key().service().namespace())
                .setService(deed.key().service().service())
                .setZone(deed.trace().zone())
                .setEndpoint(deed.trace().endpoint())
                .build();
    }
}
