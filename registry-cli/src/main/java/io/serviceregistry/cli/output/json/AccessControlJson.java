package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.cluster.MissingPermissionsReport;
import io.serviceregistry.cli.output.text.AccessControlFormatter;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.Grant;
import io.serviceregistry.client.GrantRequest;
import io.serviceregistry.client.Identity;
import io.serviceregistry.client.MissingRight;
import java.util.List;

/** Formats grants, identities and access checks as JSON. Rules use the syntax of {@code --allow}. */
public final class AccessControlJson {
    private AccessControlJson() {}

    /** Returns the output of {@code grant set}. */
    public static ObjectNode granted(GrantRequest grant, AnswerHeader header) {
        return putStrings(WriteResultJson.empty().put("who", grant.who()), "rules", grant.rules())
                .put("revision", header.revision());
    }

    /** Returns the output of {@code grant list} and {@code token list}. */
    public static ObjectNode grants(AnswerHeader header, List<Grant> grants) {
        ObjectNode json = WriteResultJson.empty()
                .put("revision", header.revision())
                .put("registry_time_millis", header.registryTimeMillis());
        ArrayNode list = json.putArray("grants");
        for (Grant grant : grants) {
            putStrings(list.addObject().put("who", grant.who()), "rules", grant.rules())
                    .put("note", grant.note())
                    .put("expires_at_millis", grant.expiresAtMillis() == 0 ? null : grant.expiresAtMillis());
        }
        return json;
    }

    public static ObjectNode identity(Identity identity) {
        ObjectNode json = putStrings(WriteResultJson.empty(), "names", identity.names())
                .put("user", identity.user().isEmpty() ? null : identity.user());
        return putStrings(json, "rules", identity.rules())
                .put("access", AccessControlFormatter.modeName(identity.mode()));
    }

    /** Returns the output of {@code access check}. */
    public static ObjectNode check(MissingPermissionsReport report) {
        ObjectNode json = WriteResultJson.empty()
                .put("safe_to_close", report.isSafeToEnforce())
                .put("older", report.older());
        ArrayNode missing = json.putArray("missing");
        for (MissingRight each : report.missing()) {
            missing.addObject()
                    .put("caller", each.caller())
                    .put("address", each.address())
                    .put("call", each.call())
                    .put("missing", each.missing())
                    .put("allowed_as_anonymous", each.allowedAsAnonymous())
                    .put("calls", each.calls())
                    .put("age_millis", each.age().toMillis());
        }
        ArrayNode unanswered = json.putArray("unanswered");
        report.failedNodes()
                .forEach((node, error) ->
                        unanswered.addObject().put("node", node).put("error", error));
        return putStrings(json, "incomplete", report.incomplete());
    }

    private static ObjectNode putStrings(ObjectNode json, String key, List<?> values) {
        ArrayNode texts = json.putArray(key);
        values.forEach(value -> texts.add(value.toString()));
        return json;
    }
}
