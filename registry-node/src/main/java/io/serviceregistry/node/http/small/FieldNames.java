package io.serviceregistry.node.http.small;

import io.serviceregistry.node.service.InvalidFieldException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates the field names in validation errors from those of the protobuf schema to those of the client's request body. */
final class FieldNames {
    private static final Pattern ENDPOINT = Pattern.compile("endpoints\\[(\\d+)]\\.(name|uri)");

    private FieldNames() {}

    /** Returns the same validation error with the field name that the given body format uses. */
    static InvalidFieldException of(Shape shape, InvalidFieldException invalid) {
        return invalid.under(name(shape, invalid.field()));
    }

    private static String name(Shape shape, String path) {
        String field = path.startsWith("instance.") ? path.substring("instance.".length()) : path;
        if (field.equals("key.service")) {
            return shape.serviceField();
        }
        if (field.equals("key.instance_id")) {
            return shape.addressField();
        }
        Matcher endpoint = ENDPOINT.matcher(field);
        if (endpoint.matches()) {
            // Endpoint 0 is the primary address, so the endpoints from the request body start at index 1.
            int place = Integer.parseInt(endpoint.group(1)) - 1;
            return "endpoints[" + place + "]." + (endpoint.group(2).equals("name") ? "type" : "url");
        }
        return field;
    }
}
