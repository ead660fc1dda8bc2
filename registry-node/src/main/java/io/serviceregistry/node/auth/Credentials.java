package io.serviceregistry.node.auth;

import io.serviceregistry.node.tls.ClientCertificate;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** What a call shows, as its door found it. No record, so that nothing prints the token. */
public final class Credentials {
    public static final Credentials NONE = new Credentials("", Optional.empty());

    private final String authorization;
    private final Optional<ClientCertificate> certificate;

    private Credentials(String authorization, Optional<ClientCertificate> certificate) {
        this.authorization = authorization;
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

    String authorization() {
        return authorization;
    }

    Optional<ClientCertificate> certificate() {
        return certificate;
    }
}
