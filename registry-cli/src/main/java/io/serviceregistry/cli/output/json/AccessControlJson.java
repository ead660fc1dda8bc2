package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.cluster.MissingPermissionsReport;
import io.serviceregistry.cli.text.EnumNames;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.proto.v1.Grant;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.SetGrantRequest;
import io.serviceregistry.proto.v1.SetGrantResponse;
import io.serviceregistry.proto.v1.WhoAmIResponse;
import java.util.List;

/** Formats grants, identities and access checks as JSON. Rules use the syntax of {@code --allow}. */
public final class AccessControlJson {
    private AccessControlJson() {}

    /** Returns the output of {@code grant set}. */
    public static ObjectNode granted(SetGrantRequest grant, SetGrantResponse response) {
        return putStrings(WriteResultJson.empty().put("who", grant.getWho()), "rules", texts(grant.getRulesList()))
                .put("revision", response.getHeader().getRevision());
    }

    /** Returns the output of {@code grant list} and {@code token list}. */
    public static ObjectNode grants(AnswerHeader header, List<Grant> grants) {
        ObjectNode json = WriteResultJson.empty()
                .put("revision", header.revision())
                .put("registry_time_millis", header.registryTimeMillis());
        ArrayNode list = json.putArray("grants");
        for (Grant grant : grants) {
            list.add(putStrings(MessageJson.of(grant), "rules", texts(grant.getRulesList()))
                    .put("expires_at_millis", grant.getExpiresAtMillis() == 0 ? null : grant.getExpiresAtMillis())
                    .remove(List.of("etag")));
        }
        return json;
    }

    public static ObjectNode identity(WhoAmIResponse identity) {
        ObjectNode json = putStrings(WriteResultJson.empty(), "names", identity.getNamesList())
                .put("user", identity.getUser().isEmpty() ? null : identity.getUser());
        return putStrings(json, "rules", texts(identity.getRulesList()))
                .put("access", EnumNames.lowerCase(identity.getMode()));
    }

    /** Returns the output of {@code access check}. */
    public static ObjectNode check(MissingPermissionsReport report) {
        ObjectNode json = WriteResultJson.empty()
                .put("safe_to_close", report.isSafeToEnforce())
                .put("older", report.older());
        ArrayNode missing = json.putArray("missing");
        report.missing().forEach(each -> missing.add(MessageJson.of(each)));
        ArrayNode unanswered = json.putArray("unanswered");
        report.failedNodes()
                .forEach((node, error) ->
                        unanswered.addObject().put("node", node).put("error", error));
        return putStrings(json, "incomplete", report.incomplete());
    }

    private static List<String> texts(List<Rule> rules) {
        return rules.stream().map(Rules::format).toList();
    }

    private static ObjectNode putStrings(ObjectNode json, String key, List<String> values) {
        values.forEach(json.putArray(key)::add);
        return json;
    }
}
