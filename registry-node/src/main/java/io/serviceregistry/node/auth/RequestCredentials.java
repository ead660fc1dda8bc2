package io.serviceregistry.node.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.net.tls.ClientCertificateIdentity;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The token and client certificate that a request presents. Not a record, so that {@code toString} cannot leak the token. */
public final class RequestCredentials {
    public static final RequestCredentials NONE = new RequestCredentials("", Optional.empty());

    /** The credentials for writes that the node's own configuration causes. Compared by identity, so no request can present them. */
    public static final RequestCredentials INTERNAL = new RequestCredentials("", Optional.empty());

    /** The prefix of a bearer token, matched case-insensitively (RFC 9110, section 11.1). */
    private static final String BEARER = "Bearer ";

    private static final String BASIC = "Basic ";

    /** A bearer token, hashed once for all messages of a stream. {@code claimedName} is the unverified name in a registry token. */
    record Token(String text, String hash, Optional<String> claimedName) {
        @Override
        public String toString() {
            return claimedName.orElse("a token");
        }
    }

    private final boolean hasAuthorizationHeader;
    private final Optional<Token> token;
    private final Optional<ClientCertificateIdentity> certificate;

    /** The credentials of the same request from which {@link #withFallbackToken} made these, or null. */
    private @Nullable RequestCredentials original;

    /** Unsynchronized: a race only causes a second authentication. */
    private @Nullable String callerName;

    private RequestCredentials(String authorization, Optional<ClientCertificateIdentity> certificate) {
        this.hasAuthorizationHeader = !authorization.isEmpty();
        this.token = authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? Optional.of(read(authorization.substring(BEARER.length()).strip()))
                : Optional.empty();
        this.certificate = certificate;
    }

    /**
     * Returns the credentials of a request.
     *
     * @param authorization all values of the {@code Authorization} header; multiple values are not a valid token, because a proxy might use
     *     a different one
     * @param session the TLS session, or null for plaintext
     */
    public static RequestCredentials of(Iterable<String> authorization, @Nullable SSLSession session) {
        return new RequestCredentials(
                String.join(",", authorization).strip(),
                session == null ? Optional.empty() : ClientCertificateIdentity.of(session));
    }

    /**
     * Returns the credentials of a third-party client that may not support bearer tokens. With Basic authentication, the password is the
     * token and the user name is ignored.
     *
     * @param explicitToken a token that takes precedence over the header; null or blank if there is none
     */
    public static RequestCredentials ofThirdParty(
            @Nullable String explicitToken, Iterable<String> authorization, @Nullable SSLSession session) {
        Optional<String> token = Optional.ofNullable(explicitToken)
                .filter(text -> !text.isBlank())
                .or(() -> findPassword(String.join(",", authorization).strip()));
        return of(token.isPresent() ? List.of(BEARER + token.get()) : authorization, session);
    }

    /** Returns these credentials with a token from the body of the request, unless that is blank or there is an {@code Authorization} header. */
    public RequestCredentials withFallbackToken(String fallback) {
        if (hasAuthorizationHeader || fallback.isBlank()) {
            return this;
        }
        RequestCredentials withToken = new RequestCredentials(BEARER + fallback, certificate);
        withToken.original = equals(NONE) ? null : this;
        return withToken;
    }

    /** Returns the name that admission control has found for these credentials, or null if it has found none. */
    public @Nullable String callerName() {
        return callerName;
    }

    /** Stores the caller's name, so that counting the request needs no second authentication. */
    public void setCallerName(String name) {
        if (callerName == null) { // threads share the constants, and must not keep writing to them
            callerName = name;
        }
        if (original != null) {
            original.callerName = name;
        }
    }

    private static Optional<String> findPassword(String authorization) {
        if (!authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return Optional.empty();
        }
        try {
            String encoded = authorization.substring(BASIC.length()).strip();
            String pair = new String(Base64.getDecoder().decode(encoded), UTF_8);
            return Optional.of(pair.substring(pair.indexOf(':') + 1));
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }

    private static Token read(String text) {
        Optional<String> name = text.startsWith(TokenFormat.PREFIX)
                ? Optional.of(CallerIdentity.TOKEN_PREFIX + TokenFormat.name(text))
                : Optional.empty();
        return new Token(text, TokenFormat.hash(text), name);
    }

    /** Returns true if the request has an {@code Authorization} header, even one without a token. */
    boolean hasAuthorizationHeader() {
        return hasAuthorizationHeader;
    }

    Optional<Token> token() {
        return token;
    }

    Optional<ClientCertificateIdentity> certificate() {
        return certificate;
    }
}
