package io.serviceregistry.cli.login;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.client.SignOnSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;

/** Converts between a login and the JSON of its file. Unknown keys are ignored, so that releases can share the file. */
final class LoginCodec {
    private static final ObjectMapper JSON = new ObjectMapper();

    private LoginCodec() {}

    static String encode(Login login) {
        ObjectNode json = JSON.createObjectNode()
                .put("cluster_id", login.target().clusterId())
                .put("founding_id", Long.toString(login.target().foundingId()))
                .put("ca", login.target().trust())
                .put("issuer", login.provider().issuer())
                .put("audience", login.provider().audience())
                .put("client_id", login.provider().clientId())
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
        return json.toPrettyString() + '\n';
    }

    /** Parses a file. The message of an exception never quotes its content. */
    static Login decode(String text) throws IOException {
        try {
            JsonNode json = JSON.readTree(text);
            List<String> addresses = new ArrayList<>();
            json.required("addresses").forEach(address -> addresses.add(address.asText()));
            String providerCa = text(json, "provider_ca");
            return new Login(
                    new LoginTarget(
                            addresses,
                            text(json, "ca"),
                            text(json, "cluster_id"),
                            Long.parseLong(text(json, "founding_id"))),
                    new SignOnSettings.Provider(
                            text(json, "issuer"),
                            text(json, "audience"),
                            text(json, "client_id"),
                            List.of(),
                            List.of()),
                    providerCa.isEmpty() ? null : Path.of(providerCa),
                    Instant.parse(text(json, "signed_in_at")),
                    new LoginTokens(
                            text(json, "jwt"),
                            Instant.parse(text(json, "renew_at")),
                            Instant.parse(text(json, "expires_at")),
                            text(json, "refresh_token"),
                            text(json, "not_renewable_reason")));
        } catch (IOException | IllegalArgumentException | DateTimeParseException e) {
            throw new IOException("the file is damaged");
        }
    }

    private static String text(JsonNode json, String key) {
        return json.required(key).asText("");
    }
}
