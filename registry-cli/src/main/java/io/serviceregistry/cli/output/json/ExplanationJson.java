package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.client.TrafficExplanation;
import java.util.function.UnaryOperator;

/** Formats the causes that keep calls from instances as JSON. */
public final class ExplanationJson {

    private ExplanationJson() {}

    /** Returns the explanation. {@code adapt} turns a command of the node into the one to print. */
    public static ObjectNode of(TrafficExplanation explanation, UnaryOperator<String> adapt) {
        ObjectNode json = WriteResultJson.empty()
                .put("revision", explanation.header().revision())
                .put("matching", explanation.matching())
                .put("affected_instances", explanation.affectedInstances())
                .put("omitted_causes", explanation.omittedCauses());
        ArrayNode causes = json.putArray("causes");
        for (TrafficExplanation.Cause cause : explanation.causes()) {
            ObjectNode entry = causes.addObject()
                    .put("kind", cause.kind().name())
                    .put("summary", cause.summary())
                    .put("owner", cause.owner())
                    .put("set_by", cause.setBy().isEmpty() ? null : cause.setBy())
                    .put("reason", cause.reason())
                    .put("expires_at_millis", cause.expiresAtMillis() == 0 ? null : cause.expiresAtMillis())
                    .put("remedy", cause.remedy())
                    .put("affected_instances", cause.affectedInstances())
                    .put("decided_instances", cause.decidedInstances());
            cause.commands().stream().map(adapt).forEach(entry.putArray("commands")::add);
            cause.instanceIds().forEach(entry.putArray("instance_ids")::add);
        }
        return json;
    }
}
