package io.serviceregistry.cli.kubernetes.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Reads typed fields of a Kubernetes object. An absent or null field has its zero value, as in Go. A field of another type throws
 * {@link IllegalArgumentException}.
 */
final class KubeFields {
    private static final Pattern OBJECT_NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{0,252}");
    private static final int MAX_QUOTED_LENGTH = 80;
    private static final int MAX_PORT = 65_535;

    private KubeFields() {}

    /** Returns the name of an object. It is safe to use in a URL path. */
    static KubeName name(JsonNode object) {
        JsonNode metadata = object(object, "metadata");
        String namespace = text(metadata, "namespace");
        String name = text(metadata, "name");
        require(KubeName.isDnsLabel(namespace), "metadata.namespace", namespace, "a DNS label");
        require(OBJECT_NAME.matcher(name).matches(), "metadata.name", name, "a DNS name");
        return new KubeName(namespace, name);
    }

    static KubeEndpointSlice.Version version(JsonNode metadata) {
        return new KubeEndpointSlice.Version(
                metadata.path("uid").asText(""),
                metadata.path("resourceVersion").asText(""),
                metadata.path("generation").asLong());
    }

    static String text(JsonNode parent, String field) {
        return typed(parent, field, JsonNode::isTextual, "a string").asText("");
    }

    static boolean flag(JsonNode parent, String field, boolean absent) {
        return typed(parent, field, JsonNode::isBoolean, "true or false").asBoolean(absent);
    }

    static JsonNode object(JsonNode parent, String field) {
        return typed(parent, field, JsonNode::isObject, "an object");
    }

    static JsonNode array(JsonNode parent, String field) {
        return typed(parent, field, JsonNode::isArray, "a list");
    }

    /** Returns the field {@code ports}, without the entries that have no number, which stand for all ports. */
    static List<KubePort> ports(JsonNode parent) {
        List<KubePort> ports = new ArrayList<>();
        for (JsonNode port : array(parent, "ports")) {
            require(port.isObject(), "ports", port, "a list of objects");
            JsonNode number = typed(
                    port, "port", each -> each.isInt() && each.asInt() >= 1 && each.asInt() <= MAX_PORT, "1 to 65535");
            String name = text(port, "name");
            String protocol = text(port, "protocol");
            require(name.isEmpty() || KubeName.isDnsLabel(name), "port name", name, "a DNS label");
            require(Set.of("", "TCP", "UDP", "SCTP").contains(protocol), "protocol", protocol, "TCP, UDP or SCTP");
            if (number.isInt()) {
                ports.add(new KubePort(
                        name, number.asInt(), protocol.isEmpty() ? "TCP" : protocol, text(port, "appProtocol")));
            }
        }
        return List.copyOf(ports);
    }

    static void require(boolean valid, String field, Object value, String expected) {
        if (!valid) {
            throw new IllegalArgumentException(describe(field, value, expected));
        }
    }

    static String describe(String field, Object value, String expected) {
        String text = value.toString();
        String quoted = text.length() > MAX_QUOTED_LENGTH ? text.substring(0, MAX_QUOTED_LENGTH) + "..." : text;
        return field + ": '" + quoted + "' (expected: " + expected + ')';
    }

    private static JsonNode typed(JsonNode parent, String field, Predicate<JsonNode> hasType, String expected) {
        JsonNode value = parent.path(field);
        require(value.isMissingNode() || value.isNull() || hasType.test(value), field, value, expected);
        return value;
    }
}
