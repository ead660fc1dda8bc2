package io.serviceregistry.cli.agent.consul.upstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.client.ClientTls;
import io.serviceregistry.internal.TokenExtractor;
import io.serviceregistry.internal.file.TextFileReader;
import io.serviceregistry.internal.tls.PemCertificateReader;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The agent's TLS settings and token, cached so that the event loop reads no files. Thread-safe. */
public final class AgentIdentity {
    private final @Nullable ClientTls tls;
    private final @Nullable Path tokenFile;
    private volatile String token;
    private volatile @Nullable SSLContext withCertificate;
    private volatile @Nullable SSLContext withoutCertificate;

    /** Reads the files. The client library has validated them and the token before. */
    public AgentIdentity(@Nullable ClientTls tls, @Nullable Path tokenFile, @Nullable String token) {
        this.tls = tls;
        this.tokenFile = tokenFile;
        this.token = token == null ? "" : TokenExtractor.findIn(token).orElse("");
        reloadToken();
        reloadTls();
    }

    /** Returns true if two credentials are certain to have the same permissions. */
    public boolean areSame(ConsulCredential first, ConsulCredential second) {
        boolean hasCertificate = tls != null && tls.certificate().isPresent();
        return (first.ofAgent() == second.ofAgent() || !hasCertificate)
                && MessageDigest.isEqual(
                        tokenOf(first).getBytes(UTF_8), tokenOf(second).getBytes(UTF_8));
    }

    /** Returns true if the agent authenticates to the registry with this certificate. Blocks. */
    public boolean isOwnCertificate(X509Certificate certificate) {
        return Optional.ofNullable(tls)
                .flatMap(ClientTls::certificate)
                .filter(file -> PemCertificateReader.read(file).contains(certificate))
                .isPresent();
    }

    /** Reads the token file again. If it is invalid, the previous token stays in use. Blocks. */
    public void reloadToken() {
        try {
            if (tokenFile != null) {
                token = TokenExtractor.findIn(TextFileReader.read(tokenFile)).orElse(token);
            }
        } catch (IOException ignored) {
            // The file may be in the middle of being replaced.
        }
    }

    /** Reads the TLS files again. If they are invalid, the previous ones stay in use. Blocks. */
    void reloadTls() {
        if (tls == null) {
            return;
        }
        try {
            withCertificate = tls.loadSslContext();
            withoutCertificate = tls.certificate().isEmpty()
                    ? withCertificate
                    : tls.roots()
                            .map(ClientTls::trusting)
                            .orElse(ClientTls.trustingJvmRoots())
                            .loadSslContext();
        } catch (IllegalArgumentException e) {
            if (withoutCertificate == null) {
                throw e;
            }
        }
    }

    String tokenOf(ConsulCredential credential) {
        return credential.ofAgent() ? token : credential.token();
    }

    /** Returns the TLS context, or empty for plaintext. A caller's request must not get the permissions of the agent's certificate. */
    Optional<SSLContext> findTls(boolean ofAgent) {
        return Optional.ofNullable(ofAgent ? withCertificate : withoutCertificate);
    }
}
