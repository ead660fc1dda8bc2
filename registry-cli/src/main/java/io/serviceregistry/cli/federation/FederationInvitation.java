package io.serviceregistry.cli.federation;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.certs.CaBundle;
import io.serviceregistry.client.federation.RemoteLink;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Everything that another cluster needs in order to mirror this one. Its file format is a JSON object. No value contains whitespace, so the
 * text survives the line wrapping of terminals and mail programs.
 *
 * @param cluster the id of the exporting cluster
 * @param addresses the gRPC addresses of its nodes
 * @param tls whether the nodes are reached with TLS
 * @param ca the CA of the nodes; empty for plaintext, or for the JVM's trust store
 * @param token the token of the importing cluster, or empty for an anonymous link
 * @param namespaces the namespaces to mirror
 */
public record FederationInvitation(
        String cluster, List<String> addresses, boolean tls, CaBundle ca, String token, List<String> namespaces) {
    private static final String FORMAT_KEY = "federation_invitation";
    private static final int FORMAT = 1;

    public FederationInvitation {
        addresses = List.copyOf(addresses);
        namespaces = List.copyOf(namespaces);
    }

    /**
     * Parses an invitation. Ignores line breaks, indentation, text around the object such as a Markdown fence, and keys that a later release has added.
     *
     * @throws IllegalArgumentException if the text is not one complete invitation; the message never quotes the text, which has a token
     */
    public static FederationInvitation parse(String text) {
        JsonNode json = readJson(text.replaceAll("[\\h\\x{200B}\\x{FEFF}]", " ")
                .lines()
                .map(String::strip)
                .collect(Collectors.joining()));
        if (!json.has(FORMAT_KEY)) {
            throw new IllegalArgumentException("it lacks the key " + FORMAT_KEY);
        }
        if (!json.get(FORMAT_KEY).isInt() || json.get(FORMAT_KEY).intValue() != FORMAT) {
            throw new IllegalArgumentException("this version of registryctl does not know its format");
        }
        JsonNode token = field(json, "token", "a string or null", value -> value.isTextual() || value.isNull());
        return new FederationInvitation(
                field(json, "cluster", "a string", JsonNode::isTextual)
                        .textValue()
                        .strip(),
                strings(json, "addresses"),
                field(json, "tls", "true or false", JsonNode::isBoolean).booleanValue(),
                new CaBundle(strings(json, "ca_certificates")),
                token.isNull() ? "" : token.textValue().strip(),
                strings(json, "namespaces"));
    }

    public FederationInvitation withToken(String newToken) {
        return new FederationInvitation(cluster, addresses, tls, ca, newToken, namespaces);
    }

    /** Returns the content of the invitation file, including the token. */
    public ObjectNode json() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put(FORMAT_KEY, FORMAT).put("cluster", cluster);
        addresses.forEach(json.putArray("addresses")::add);
        namespaces.forEach(json.putArray("namespaces")::add);
        json.put("token", token.isEmpty() ? null : token).put("tls", tls);
        ca.certificates().forEach(json.putArray("ca_certificates")::add);
        return json;
    }

    /** Returns the link with the settings of this invitation. Its name, homes, limit and priority stay unchanged. */
    public RemoteLink applyTo(RemoteLink link) {
        return new RemoteLink(
                link.name(),
                addresses,
                tls,
                ca.pem(),
                tls ? link.serverName() : "",
                token,
                namespaces,
                link.homeNamespaces(),
                link.maxInstances(),
                link.priority());
    }

    /** Returns a description that omits the token. */
    @Override
    public String toString() {
        return "FederationInvitation[" + cluster + ']';
    }

    private static JsonNode readJson(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("it is empty");
        }
        int start = text.indexOf('{');
        int end = text.lastIndexOf('}');
        try {
            return JsonMapper.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build()
                    .readTree(start < 0 || end < start ? text : text.substring(start, end + 1));
        } catch (JsonProcessingException e) {
            // The cause is omitted, because --verbose would print its excerpt of the text.
            throw new IllegalArgumentException("it is not exactly one complete JSON object, from { to }");
        }
    }

    private static List<String> strings(JsonNode json, String key) {
        List<String> values = new ArrayList<>();
        for (JsonNode value : field(json, key, "a list of strings", JsonNode::isArray)) {
            if (!value.isTextual()) {
                throw new IllegalArgumentException(key + " must be a list of strings");
            }
            values.add(value.textValue().strip());
        }
        return values;
    }

    private static JsonNode field(JsonNode json, String key, String expected, Predicate<JsonNode> isValid) {
        if (!isValid.test(json.path(key))) {
            throw new IllegalArgumentException(
                    json.has(key) ? key + " must be " + expected : "it lacks the key " + key);
        }
        return json.get(key);
    }
}
