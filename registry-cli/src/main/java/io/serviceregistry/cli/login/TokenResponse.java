package io.serviceregistry.cli.login;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.serviceregistry.cli.login.ProviderException.Kind;
import io.serviceregistry.proto.v1.SignOnProvider;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The response of a token endpoint. Like the web UI, it selects the access token if that is a JWT for the nodes, and otherwise the ID
 * token. It verifies no signatures: the tokens come directly from the provider, and the nodes verify the one that they receive.
 */
public final class TokenResponse {
    private static final String AUDIENCE_SETTING = "auth.jwt-audience, or the audience in auth.jwt-issuers";

    private final SignOnProvider provider;
    private final JsonNode json;
    private final String accessToken;
    private final String idToken;

    TokenResponse(SignOnProvider provider, JsonNode json) {
        this.provider = provider;
        this.json = json;
        this.accessToken = json.path("access_token").asText("");
        this.idToken = json.path("id_token").asText("");
    }

    /**
     * Returns the tokens to store, which are due for renewal after half of their lifetime.
     *
     * @param previousRefreshToken stays in use if the provider has sent no new one
     */
    public LoginTokens tokens(Instant now, String previousRefreshToken) throws ProviderException {
        String jwt = Stream.of(accessToken, idToken)
                .filter(this::isForNodes)
                .findFirst()
                .orElseThrow(() -> new ProviderException(Kind.MISCONFIGURED, describeMissingJwt()));
        long lifetimeMillis = 1_000 * lifetimeSeconds(claimsOf(jwt), now.getEpochSecond());
        if (lifetimeMillis <= 0) {
            throw new ProviderException(
                    Kind.MISCONFIGURED, "the identity provider issued a JWT that has expired or has no exp");
        }
        String refreshToken = json.path("refresh_token").asText("");
        LoginTokens tokens = new LoginTokens(
                jwt,
                now.plusMillis(lifetimeMillis / 2),
                now.plusMillis(lifetimeMillis),
                refreshToken.isEmpty() ? previousRefreshToken : refreshToken,
                "");
        return tokens.isRenewable()
                ? tokens
                : tokens.notRenewable(
                        "the identity provider issued no refresh token (most need offline_access in ui.oidc-scopes)");
    }

    /** Explains why the ID token was selected, if it was. A provider may put the claim that the nodes need only into the access token. */
    public Optional<String> findIdTokenHint() {
        return isForNodes(accessToken)
                ? Optional.empty()
                : Optional.of("the ID token was sent, because the access token " + describe(accessToken)
                        + "; add the claim to the ID token, or the audience " + provider.getAudience()
                        + " to the access token");
    }

    /** Entra ID backdates {@code iat}, so this machine's clock counts too, within a bound in case it is wrong. */
    private long lifetimeSeconds(JsonNode claims, long nowSeconds) {
        long expiry = claims.path("exp").asLong();
        long total = expiry - claims.path("iat").asLong(nowSeconds);
        return Math.min(
                Math.min(total, Math.max(expiry - nowSeconds, total / 2)),
                json.path("expires_in").asLong(Integer.MAX_VALUE));
    }

    private boolean isForNodes(String token) {
        JsonNode claims = claimsOf(token);
        return claims.path("iss").asText().equals(provider.getIssuer())
                && audiences(claims).contains(provider.getAudience());
    }

    private String describeMissingJwt() {
        return Stream.of(accessToken, idToken)
                .map(TokenResponse::claimsOf)
                .filter(claims -> audiences(claims).contains(provider.getAudience()))
                .findFirst()
                .map(claims -> "the identity provider issued a JWT with the iss '"
                        + claims.path("iss").asText() + "', but the nodes expect " + provider.getIssuer() + " ("
                        + IdentityProvider.ISSUER_SETTING + ')')
                .orElseGet(() -> "the identity provider issued no JWT for the audience " + provider.getAudience() + " ("
                        + AUDIENCE_SETTING + "): the access token " + describe(accessToken) + ", and the ID token "
                        + describe(idToken) + "; add the audience to the client " + provider.getClientId()
                        + ", in Keycloak with an audience mapper");
    }

    private String describe(String token) {
        JsonNode claims = claimsOf(token);
        if (!claims.isObject()) {
            return token.isEmpty() ? "is missing" : "is not a JWT";
        }
        String issuer = claims.path("iss").asText();
        return issuer.equals(provider.getIssuer())
                ? "has the aud " + audiences(claims)
                : "has the iss '" + issuer + "'";
    }

    private static List<String> audiences(JsonNode claims) {
        JsonNode claim = claims.path("aud");
        List<String> audiences = new ArrayList<>();
        (claim.isTextual() ? List.of(claim) : claim).forEach(each -> audiences.add(each.asText()));
        return audiences;
    }

    /** Returns a missing node if the token is missing or opaque. */
    private static JsonNode claimsOf(String token) {
        String[] parts = token.split("\\.", -1);
        try {
            return parts.length == 3
                    ? ProviderHttpClient.parse(Base64.getUrlDecoder().decode(parts[1]))
                    : MissingNode.getInstance();
        } catch (IllegalArgumentException e) {
            return MissingNode.getInstance();
        }
    }
}
