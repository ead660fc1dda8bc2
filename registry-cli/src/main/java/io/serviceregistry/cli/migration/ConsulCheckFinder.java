package io.serviceregistry.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.agent.consul.config.ConsulFields;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the definition of a check in Consul's catalog, which has it only if the check was registered with {@code catalog/register}. */
record ConsulCheckFinder(ConsulCheckFiles files) {
    private static final String DEFAULT_INTERVAL = "10s";

    /** The outputs with which a Consul agent reports a response, by the field that the group {@code target} belongs in. */
    private static final Map<String, Pattern> OUTPUTS = Map.of(
            "HTTP", Pattern.compile("HTTP (?<method>[A-Z]+) (?<target>https?://\\S+): [0-9]{3}"),
            "TCP", Pattern.compile("TCP connect (?<target>\\S+): Success"));

    /** A definition. If it is {@code partial}, only its target and method are known. */
    record Found(ConsulFields definition, boolean partial) {}

    /** Returns the definition of an element of {@code Checks}. */
    Optional<Found> find(String node, JsonNode check) {
        return files.find(node, check.path("CheckID").asText())
                .or(() -> findInCatalog(check))
                .map(fields -> new Found(read(fields), false))
                .or(() -> findInOutput(check).map(fields -> new Found(read(fields), true)));
    }

    /** Returns the {@code Definition} of a check if it has a target. */
    static Optional<ObjectNode> findInCatalog(JsonNode check) {
        return check.path("Definition") instanceof ObjectNode definition
                        && List.of("HTTP", "TCP", "GRPC").stream()
                                .anyMatch(kind ->
                                        !definition.path(kind).asText("").isEmpty())
                ? Optional.of(definition)
                : Optional.empty();
    }

    private static Optional<ObjectNode> findInOutput(JsonNode check) {
        for (Map.Entry<String, Pattern> output : OUTPUTS.entrySet()) {
            Matcher matcher = output.getValue().matcher(check.path("Output").asText());
            if (check.path("Type").asText().equalsIgnoreCase(output.getKey()) && matcher.lookingAt()) {
                ObjectNode fields = JsonNodeFactory.instance.objectNode().put(output.getKey(), matcher.group("target"));
                if (output.getKey().equals("HTTP")) {
                    fields.put("Method", matcher.group("method"));
                }
                // Newer versions of Consul list these two beside the definition.
                return Optional.of(fields.put("Interval", check.path("Interval").asText(""))
                        .put("Timeout", check.path("Timeout").asText("")));
            }
        }
        return Optional.empty();
    }

    private static ConsulFields read(ObjectNode given) {
        ObjectNode fields = given.deepCopy();
        if (fields.path("Interval").asText("").matches("|0s?")) {
            fields.put("Interval", DEFAULT_INTERVAL);
        }
        return ConsulFields.ofRequest(fields.toString());
    }
}
