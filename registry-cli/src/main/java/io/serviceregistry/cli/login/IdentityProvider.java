package io.serviceregistry.cli.login;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.login.ProviderException.Kind;
import io.serviceregistry.proto.v1.SignOnProvider;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Calls the endpoints of an OpenID Connect provider as a public client. All methods block. */
public final class IdentityProvider {
    static final String ISSUER_SETTING = "auth.jwt-issuer, or the issuer in auth.jwt-issuers";
    private static final String AUTHORIZATION_ENDPOINT = "authorization_endpoint";

    private final SignOnProvider settings;
    private final ProviderHttpClient http;
    private final JsonNode metadata;

    private IdentityProvider(SignOnProvider settings, ProviderHttpClient http, JsonNode metadata) {
        this.settings = settings;
        this.http = http;
        this.metadata = metadata;
    }

    /**
     * Fetches the provider's list of endpoints.
     *
     * @param ca the roots that verify the provider, or null for the JVM's trust store
     * @param timeout the limit of each request
     */
    public static IdentityProvider discover(SignOnProvider settings, @Nullable Path ca, Duration timeout)
            throws ProviderException, InterruptedException {
        ProviderHttpClient http = new ProviderHttpClient(ca, timeout);
        URI url = ProviderHttpClient.secureUrl(
                "discovery URL", settings.getIssuer().replaceFirst("/$", "") + "/.well-known/openid-configuration");
        JsonNode metadata;
        try {
            metadata = http.get(url);
        } catch (ProviderException e) {
            throw e.kind() == Kind.UNAVAILABLE ? e : e.withRemedy("check " + ISSUER_SETTING);
        }
        String issuer = metadata.path("issuer").asText();
        if (!issuer.equals(settings.getIssuer())) {
            throw new ProviderException(
                    Kind.MISCONFIGURED,
                    url + " names " + (issuer.isEmpty() ? "no issuer" : "the issuer " + issuer)
                            + ", but the nodes expect " + settings.getIssuer() + " (" + ISSUER_SETTING + ')');
        }
        return new IdentityProvider(settings, http, metadata);
    }

    /** Revokes a refresh token (RFC 7009). Returns false if the provider has no endpoint for that, like Entra ID. */
    public boolean revoke(String refreshToken) throws ProviderException, InterruptedException {
        if (!metadata.hasNonNull("revocation_endpoint")) {
            return false;
        }
        try {
            post("revocation_endpoint", Map.of("token", refreshToken, "token_type_hint", "refresh_token"));
        } catch (ProviderException e) {
            // Keycloak's response if the session has already ended.
            if (!e.error().equals("invalid_token")) {
                throw e;
            }
        }
        return true;
    }

    /**
     * Renews the tokens. The request names the scopes, because some providers otherwise issue no ID token. A provider that has granted only
     * some of them rejects that, and gets a second request without scopes.
     */
    TokenResponse refresh(String refreshToken) throws ProviderException, InterruptedException {
        if (!settings.getScopesList().isEmpty()) {
            try {
                return requestTokens(
                        Map.of("grant_type", "refresh_token", "refresh_token", refreshToken, "scope", scope()));
            } catch (ProviderException e) {
                if (!e.error().equals("invalid_scope")) {
                    throw e;
                }
            }
        }
        return requestTokens(Map.of("grant_type", "refresh_token", "refresh_token", refreshToken));
    }

    TokenResponse requestTokens(Map<String, String> grant) throws ProviderException, InterruptedException {
        JsonNode response = post("token_endpoint", grant);
        if (!response.isObject()) {
            throw new ProviderException(Kind.UNAVAILABLE, "the identity provider's token_endpoint sent no JSON");
        }
        return new TokenResponse(settings, response);
    }

    /** Sends a form, with the client's id, to the endpoint that has this key in the provider's metadata. */
    JsonNode post(String endpoint, Map<String, String> form) throws ProviderException, InterruptedException {
        Map<String, String> fields = new HashMap<>(form);
        fields.put("client_id", settings.getClientId());
        return http.post(url(endpoint), fields);
    }

    /** Returns the configured parameters and scopes that start a sign-in, in a map that the caller may extend. */
    Map<String, String> authorizationParameters() {
        Map<String, String> parameters = new HashMap<>();
        for (String parameter : settings.getParametersList()) {
            String[] parts = parameter.split("=", 2);
            parameters.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        parameters.put("scope", scope());
        return parameters;
    }

    boolean hasSignInPage() {
        return metadata.hasNonNull(AUTHORIZATION_ENDPOINT);
    }

    /** Returns the URL at which a browser makes an authorization request with these parameters and the client's id. */
    URI signInPage(Map<String, String> parameters) throws ProviderException {
        Map<String, String> query = new HashMap<>(parameters);
        query.put("client_id", settings.getClientId());
        URI endpoint = url(AUTHORIZATION_ENDPOINT);
        return URI.create(endpoint + (endpoint.getRawQuery() == null ? "?" : "&") + ProviderHttpClient.encode(query));
    }

    /**
     * Returns true if a sign-in page responds with an error, as it does if the client lacks the redirect URI or allows only the device
     * flow. Some providers show the error only later, so false proves nothing.
     */
    boolean rejects(URI signInPage) throws InterruptedException {
        try {
            return http.rejectsSignIn(signInPage);
        } catch (ProviderException e) {
            return false; // a browser may still reach the page
        }
    }

    /** Adds the remedy to the failure of a sign-in. {@code flow} names what the client must allow. */
    ProviderException withRemedy(ProviderException failure, String flow) {
        String client = settings.getClientId();
        return switch (failure.error()) {
            case "invalid_client", "unauthorized_client", "unsupported_grant_type", "unsupported_response_type" ->
                failure.withRemedy(client + " must be a public client that allows " + flow
                        + "; ui.oidc-cli-client-id selects another client");
            case "invalid_scope" ->
                failure.withRemedy("correct ui.oidc-scopes, or allow the scopes for the client " + client);
            case "invalid_request", "invalid_target", "invalid_resource" ->
                failure.withRemedy("check ui.oidc-parameters");
            case "access_denied", "authorization_declined" ->
                failure.withRemedy("the sign-in was declined, or the user is not assigned to the client " + client);
            case "expired_token" -> failure.withRemedy("run the command again for a new code");
            default -> failure;
        };
    }

    SignOnProvider settings() {
        return settings;
    }

    private URI url(String endpoint) throws ProviderException {
        if (!metadata.hasNonNull(endpoint)) {
            throw new ProviderException(
                    Kind.MISCONFIGURED, "the identity provider " + settings.getIssuer() + " has no " + endpoint);
        }
        return ProviderHttpClient.secureUrl(endpoint, metadata.get(endpoint).asText());
    }

    private String scope() {
        return String.join(" ", settings.getScopesList());
    }
}
