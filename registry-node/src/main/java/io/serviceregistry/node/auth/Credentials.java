package io.serviceregistry.node.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.tls.ClientCertificate;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** What a call shows, as its door found it. No record, so that nothing prints the token. */
public final class Credentials {
    public static final Credentials NONE = new Credentials("", Optional.empty());

    /** Of the node itself, where its configuration tells it to write. Known by being this very object, so no request can show them. */
    public static final Credentials OF_THIS_NODE = new Credentials("", Optional.empty());

    /** In any letter case (RFC 9110, 11.1). */
    private static final String BEARER = "Bearer ";

    private static final String BASIC = "Basic ";

    /** A bearer token, hashed once for all messages of a stream; {@code claims} is its name if it is one of the registry. */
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
     * Of a call.
     *
     * @param authorization all values of that header; two are no token, since a proxy might go by the other one
     * @param session null in plaintext
     */
    public static Credentials of(Iterable<String> authorization, @Nullable SSLSession session) {
        return new Credentials(
                String.join(",", authorization).strip(),
                session == null ? Optional.empty() : ClientCertificate.of(session));
    }

    /**
     * Of a client of another system, which may not know bearer tokens. The user of Basic credentials means nothing.
     *
     * @param found a token that goes before the header; null or blank without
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

    /** True when the header is there, with a token or not. */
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
