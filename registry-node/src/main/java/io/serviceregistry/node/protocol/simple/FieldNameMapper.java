package io.serviceregistry.node.protocol.simple;

import io.serviceregistry.node.api.error.FieldValidationException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates the field names in validation errors from those of the protobuf schema to those of the client's request body. */
final class FieldNameMapper {
    private static final Pattern ENDPOINT = Pattern.compile("endpoints\\[(\\d+)]\\.(name|uri)");

    private FieldNameMapper() {}

    /** Returns the same validation error with the field name that the given body format uses. */
    static FieldValidationException of(BodyFormat format, FieldValidationException invalid) {
        return invalid.withField(name(format, invalid.field()));
    }

    private static String name(BodyFormat format, String path) {
        String field = path.startsWith("instance.") ? path.substring("instance.".length()) : path;
        if (field.equals("key.service")) {
            return format.serviceField();
        }
        if (field.equals("key.instance_id")) {
            return format.addressField();
        }
        Matcher endpoint = ENDPOINT.matcher(field);
        if (endpoint.matches()) {
            // Endpoint 0 is the primary address, so the endpoints from the request body start at index 1.
            int index = Integer.parseInt(endpoint.group(1)) - 1;
            return "endpoints[" + index + "]." + (endpoint.group(2).equals("name") ? "type" : "url");
        }
        return field;
    }
}
