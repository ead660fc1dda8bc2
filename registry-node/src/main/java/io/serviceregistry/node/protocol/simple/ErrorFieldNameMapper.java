package io.serviceregistry.node.protocol.simple;

import io.serviceregistry.node.api.error.FieldValidationException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates the field names in validation errors from those of the protobuf schema to those of the client's request body. */
final class ErrorFieldNameMapper {
    private static final Pattern ENDPOINT = Pattern.compile("endpoints\\[(\\d+)]\\.(name|uri)");
    private static final Pattern TAG = Pattern.compile("tags\\[(\\d+)]");

    private ErrorFieldNameMapper() {}

    /** Returns the validation error with the field name that the body uses. An error of the body's own parser stays as it is. */
    static FieldValidationException of(
            SimpleApiBodyFormat format, LenientJsonObject body, FieldValidationException invalid) {
        if (!invalid.field().startsWith("instance.") && !invalid.field().startsWith("key.")) {
            return invalid;
        }
        String field = invalid.field().replaceFirst("^instance\\.", "");
        return switch (field) {
            case "key.service" -> invalid.withField(format.serviceField());
            case "key.instance_id" -> invalid.withField(format.addressField());
            case "metadata", "metadata.key", "metadata.value" ->
                invalid.withMapField(body.has("metadata") ? "metadata" : RegistrationBodyMapper.ROLES);
            // The instance's address is its first endpoint, and counts towards the limit of 16.
            case "endpoints" ->
                FieldValidationException.describing(
                        field, body.elementPaths(field).size() + " of them", "at most 15");
            default -> invalid.withField(elementField(body, field));
        };
    }

    private static String elementField(LenientJsonObject body, String field) {
        Matcher endpoint = ENDPOINT.matcher(field);
        if (endpoint.matches()) {
            // Endpoint 0 is the primary address, which is already validated.
            return body.elementPaths("endpoints").get(Integer.parseInt(endpoint.group(1)) - 1)
                    + (endpoint.group(2).equals("name") ? ".type" : ".url");
        }
        Matcher tag = TAG.matcher(field);
        return tag.matches() ? body.elementPaths("tags").get(Integer.parseInt(tag.group(1))) : field;
    }
}
