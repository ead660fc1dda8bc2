package io.serviceregistry.node.protocol.consul.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.serviceregistry.node.api.validation.UrlCredentials;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import java.util.Locale;
import java.util.Map;

/**
 * Removes the secrets from the {@code Definition} of a check from {@code catalog/register}. Such a check is never run, so they are not
 * stored. Reads remove them too, because the data of older releases has them.
 */
public final class CatalogCheckSecrets {
    private static final JsonMapper JSON = new JsonMapper();
    private static final TextNode HIDDEN = TextNode.valueOf(ProbeSpec.REDACTED);

    private CatalogCheckSecrets() {}

    /** Parses a definition, which is a JSON object or empty, and hides its header values, its body and the credentials in its URL. */
    public static JsonNode hide(String definition) {
        ObjectNode shown = JSON.createObjectNode();
        if (!definition.isEmpty()) {
            for (Map.Entry<String, JsonNode> field : parse(definition).properties()) {
                shown.set(field.getKey(), hide(field.getKey(), field.getValue()));
            }
        }
        return shown;
    }

    /** Consul matches the names of fields in any case. */
    private static JsonNode hide(String field, JsonNode value) {
        return switch (field.toLowerCase(Locale.ROOT)) {
            case "http" -> value.isTextual() ? TextNode.valueOf(UrlCredentials.remove(value.asText())) : value;
            case "header" -> value.isObject() ? hideHeaders(value) : hideText(value);
            case "body" -> hideText(value);
            default -> value;
        };
    }

    private static JsonNode hideHeaders(JsonNode headers) {
        ObjectNode shown = JSON.createObjectNode();
        headers.fieldNames().forEachRemaining(name -> shown.putArray(name).add(HIDDEN));
        return shown;
    }

    /** Consul's Go client sends null or an empty string for a field that is not set. */
    private static JsonNode hideText(JsonNode value) {
        return value.isNull() || "".equals(value.textValue()) ? value : HIDDEN;
    }

    private static JsonNode parse(String definition) {
        try {
            return JSON.readTree(definition);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("the Definition of a check is not valid JSON", e);
        }
    }
}
