package io.serviceregistry.client;

import io.serviceregistry.client.internal.tls.ClientTlsContexts;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of a client, for {@link RegistryClient.Builder#tls}. A node's certificate must chain to a trusted root and match the
 * host name or IP address that the client connects to.
 *
 * <p>This class is immutable.
 */
public final class ClientTls {
    private final @Nullable Path roots;
    private final @Nullable Path certificate;
    private final @Nullable Path key;

    private ClientTls(@Nullable Path roots, @Nullable Path certificate, @Nullable Path key) {
        this.roots = roots;
        this.certificate = certificate;
        this.key = key;
    }

    /**
     * Returns settings that trust only the root certificates in the given PEM file. The client reads the file when it is built and then
     * every two seconds; changes apply to new connections. While the file is missing or invalid, the previous roots stay in use.
     */
    public static ClientTls trusting(Path roots) {
        return new ClientTls(Objects.requireNonNull(roots, "roots"), null, null);
    }

    /**
     * Returns settings that use the JVM's trust store ({@code cacerts} or {@code javax.net.ssl.trustStore}), which is read when the client
     * is built.
     */
    public static ClientTls trustingJvmRoots() {
        return new ClientTls(null, null, null);
    }

    /**
     * Returns a copy of these settings that presents a client certificate (mTLS), whose {@code spiffe://...} URI identifies the caller.
     * Both files are PEM, may be the same file, and are reloaded every two seconds. The key must be an unencrypted RSA, EC or Ed25519 key.
     */
    public ClientTls withCertificate(Path certificate, Path key) {
        return new ClientTls(
                roots, Objects.requireNonNull(certificate, "certificate"), Objects.requireNonNull(key, "key"));
    }

    /** Returns the file of the client certificate, or empty if the client presents none. */
    public Optional<Path> certificate() {
        return Optional.ofNullable(certificate);
    }

    /** Returns the private key file of the client certificate, or empty if the client presents none. */
    public Optional<Path> key() {
        return Optional.ofNullable(key);
    }

    /** Returns the file of the trusted root certificates, or empty if the JVM's trust store is used. */
    public Optional<Path> roots() {
        return Optional.ofNullable(roots);
    }

    /**
     * Returns a context with these settings for the nodes' HTTP ports. It supports only an {@code SSLEngine} that is created with the
     * node's host, as {@code java.net.http.HttpClient} and Netty do. The files are read once, by this call.
     *
     * @throws IllegalArgumentException if a file is missing or invalid
     */
    public SSLContext loadSslContext() {
        return ClientTlsContexts.jdkContext(this);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClientTls tls
                && Objects.equals(roots, tls.roots)
                && Objects.equals(certificate, tls.certificate)
                && Objects.equals(key, tls.key);
    }

    @Override
    public int hashCode() {
        return Objects.hash(roots, certificate, key);
    }

    @Override
    public String toString() {
        return "TLS trusting " + (roots == null ? "the JVM's roots" : roots)
                + (certificate == null ? "" : ", with client certificate " + certificate);
    }
}
