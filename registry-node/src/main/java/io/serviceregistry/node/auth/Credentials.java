package io.serviceregistry.node.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.tls.ClientCertificate;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The token and client certificate that a request presents. Not a record, so that {@code toString} cannot leak the token. */
public final class Credentials {
    public static final Credentials NONE = new Credentials("", Optional.empty());

    /** The credentials for writes that the node's own configuration causes. Compared by identity, so no request can present them. */
    public static final Credentials OF_THIS_NODE = new Credentials("", Optional.empty());

    /** The prefix of a bearer token, matched case-insensitively (RFC 9110, section 11.1). */
    private static final String BEARER = "Bearer ";

    private static final String BASIC = "Basic ";

    /** A bearer token, hashed once for all messages of a stream. {@code claims} is the unverified name in a registry token. */
    record Token(String text, String hash, Optional<String> claims) {
        @Override
        public String toString() {
            return claims.orElse("a token");
        }
    }

    private final boolean authorizes;
    private final Optional<Token> token;
    private final Optional<ClientCertificate> certificate;

    private Credentials(String authorization, Optional<ClientCertificate> certificate) {
        this.authorizes = !authorization.isEmpty();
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
    public static Credentials of(Iterable<String> authorization, @Nullable SSLSession session) {
        return new Credentials(
                String.join(",", authorization).strip(),
                session == null ? Optional.empty() : ClientCertificate.of(session));
    }

    /**
     * Returns the credentials of a third-party client that may not support bearer tokens. With Basic authentication, the password is the
     * token and the user name is ignored.
     *
     * @param found a token that takes precedence over the header; null or blank if there is none
     */
    public static Credentials ofGuest(
            @Nullable String found, Iterable<String> authorization, @Nullable SSLSession session) {
        Optional<String> token = Optional.ofNullable(found)
                .filter(text -> !text.isBlank())
                .or(() -> findPassword(String.join(",", authorization).strip()));
        return of(token.isPresent() ? List.of(BEARER + token.get()) : authorization, session);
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
        return new Token(
                text,
                TokenText.hash(text),
                text.startsWith(TokenText.PREFIX)
                        ? Optional.of(Identity.TOKEN + TokenText.name(text))
                        : Optional.empty());
    }

    /** Returns true if the request has an {@code Authorization} header, even one without a token. */
    boolean authorizes() {
        return authorizes;
    }

    Optional<Token> token() {
        return token;
    }

    Optional<ClientCertificate> certificate() {
        return certificate;
    }
}
