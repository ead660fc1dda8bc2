package io.serviceregistry.node.protocol.rest;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.protocol.http.RawRequestPath;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The path of a {@code google.api.http} annotation. Each segment is a literal or a request field, such as <code>{key.service}</code>. */
record PathTemplate(String text) {
    private static boolean isVariable(String segment) {
        return segment.startsWith("{");
    }

    private static String field(String segment) {
        return segment.substring(1, segment.length() - 1);
    }

    private static String[] segments(String path) {
        return path.split("/", -1);
    }

    /** Returns the Armeria route pattern, which is equal for templates that match the same paths. */
    String routePattern() {
        List<String> shape = new ArrayList<>();
        for (String segment : segments(text)) {
            shape.add(isVariable(segment) ? "{v" + shape.size() + '}' : segment);
        }
        return String.join("/", shape);
    }

    /** Returns the path for OpenAPI. Variables use the last part of their field name, because equivalent paths must have equal names. */
    String displayName() {
        return Stream.of(segments(text))
                .map(segment -> isVariable(segment) ? '{' + displayName(field(segment)) + '}' : segment)
                .collect(Collectors.joining("/"));
    }

    /** Returns the variable name for a field: the last part of its dotted name. */
    static String displayName(String field) {
        return field.substring(field.lastIndexOf('.') + 1);
    }

    /** Returns the field names of the path variables, in order. */
    List<String> fields() {
        return Stream.of(segments(text))
                .filter(PathTemplate::isVariable)
                .map(PathTemplate::field)
                .toList();
    }

    /** Returns the path variables by field name. {@code rawPath} is still percent-encoded, so a slash in a value is no separator. */
    Map<String, String> values(String rawPath) {
        String[] mine = segments(text);
        String[] given = segments(RawRequestPath.unescape(rawPath));
        if (mine.length != given.length) {
            throw new FieldValidationException("path", RawRequestPath.unescape(rawPath), text);
        }
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < mine.length; i++) {
            if (isVariable(mine[i])) {
                values.put(field(mine[i]), decoded(field(mine[i]), given[i]));
            }
        }
        return values;
    }

    private static String decoded(String field, String segment) {
        try {
            return RawRequestPath.decodeSegment(segment);
        } catch (IllegalArgumentException e) {
            throw new FieldValidationException(field, segment, "encoded as RFC 3986 says");
        }
    }
}
