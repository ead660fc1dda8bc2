package io.serviceregistry.cli.login;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.proto.v1.SignOnProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Converts between a login and the JSON of its file. Unknown keys are ignored, so that releases can share the file. */
final class LoginCodec {
    private static final ObjectMapper JSON = new ObjectMapper();

    private LoginCodec() {}

    static String encode(Login login) {
        ObjectNode json = JSON.createObjectNode()
                .put("cluster_id", login.target().clusterId())
                .put("founding_id", Long.toString(login.target().foundingId()))
                .put("ca", login.target().trust())
                .put("issuer", login.provider().getIssuer())
                .put("audience", login.provider().getAudience())
                .put("client_id", login.provider().getClientId())
                .put(
                        "provider_ca",
                        login.providerCa() == null ? "" : login.providerCa().toString())
                .put("signed_in_at", login.signedInAt().toString())
                .put("jwt", login.tokens().jwt())
                .put("renew_at", login.tokens().renewAt().toString())
                .put("expires_at", login.tokens().expiresAt().toString())
                .put("refresh_token", login.tokens().refreshToken())
                .put("not_renewable_reason", login.tokens().notRenewableReason());
        login.target().addresses().forEach(json.putArray("addresses")::add);
        login.provider().getScopesList().forEach(json.putArray("scopes")::add);
        return json.toPrettyString() + '\n';
    }

    /** Parses a file. The message of an exception names the line or the key, but never quotes the content. */
    static Login decode(String text) throws IOException {
        JsonNode json;
        try {
            json = JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw damaged("invalid JSON"
                    + (e.getLocation() == null
                            ? ""
                            : " in line " + e.getLocation().getLineNr()));
        }
        if (!json.path("addresses").isArray()) {
            throw invalid("addresses");
        }
        return new Login(
                new LoginTarget(
                        texts(json, "addresses"),
                        text(json, "ca"),
                        text(json, "cluster_id"),
                        value(json, "founding_id", Long::valueOf)),
                SignOnProvider.newBuilder()
                        .setIssuer(text(json, "issuer"))
                        .setAudience(text(json, "audience"))
                        .setClientId(text(json, "client_id"))
                        .addAllScopes(texts(json, "scopes"))
                        .build(),
                text(json, "provider_ca").isEmpty() ? null : value(json, "provider_ca", Path::of),
                value(json, "signed_in_at", Instant::parse),
                new LoginTokens(
                        text(json, "jwt"),
                        value(json, "renew_at", Instant::parse),
                        value(json, "expires_at", Instant::parse),
                        text(json, "refresh_token"),
                        text(json, "not_renewable_reason")));
    }

    private static <T> T value(JsonNode json, String key, Function<String, T> parser) throws IOException {
        try {
            return parser.apply(text(json, key));
        } catch (IllegalArgumentException | DateTimeParseException e) {
            throw invalid(key);
        }
    }

    private static String text(JsonNode json, String key) throws IOException {
        JsonNode value = json.path(key);
        if (!value.isValueNode() || value.isNull()) {
            throw invalid(key);
        }
        return value.asText();
    }

    /** Returns an empty list if the key is missing. */
    private static List<String> texts(JsonNode json, String key) {
        List<String> texts = new ArrayList<>();
        json.path(key).forEach(each -> texts.add(each.asText()));
        return texts;
    }

    private static IOException invalid(String key) {
        return damaged(key + " is missing or invalid");
    }

    private static IOException damaged(String cause) {
        return new IOException("the file is damaged: " + cause);
    }
}
