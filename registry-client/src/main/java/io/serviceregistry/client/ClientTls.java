package io.serviceregistry.client;

import io.serviceregistry.client.internal.tls.ClientTlsContexts;
import io.serviceregistry.client.internal.tls.ClientTlsFiles;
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
    private final ClientTlsFiles files;

    private ClientTls(ClientTlsFiles files) {
        this.files = files;
    }

    /**
     * Returns settings that trust only the root certificates in the given PEM file. The client reads the file when it is built and then
     * every two seconds; changes apply to new connections. While the file is missing or invalid, the previous roots stay in use.
     */
    public static ClientTls trusting(Path roots) {
        return new ClientTls(new ClientTlsFiles(Objects.requireNonNull(roots, "roots"), null, null));
    }

    /**
     * Returns settings that use the JVM's trust store ({@code cacerts} or {@code javax.net.ssl.trustStore}), which is read when the client
     * is built.
     */
    public static ClientTls trustingJvmRoots() {
        return new ClientTls(ClientTlsFiles.NONE);
    }

    /**
     * Returns a copy of these settings that presents a client certificate (mTLS), whose {@code spiffe://...} URI identifies the caller.
     * Both files are PEM, may be the same file, and are reloaded every two seconds. The key must be an unencrypted RSA, EC or Ed25519 key.
     */
    public ClientTls withCertificate(Path certificate, Path key) {
        return new ClientTls(new ClientTlsFiles(
                files.roots(), Objects.requireNonNull(certificate, "certificate"), Objects.requireNonNull(key, "key")));
    }

    /** Returns the file of the client certificate, or empty if the client presents none. */
    public Optional<Path> certificate() {
        return Optional.ofNullable(files.certificate());
    }

    /** Returns the private key file of the client certificate, or empty if the client presents none. */
    public Optional<Path> key() {
        return Optional.ofNullable(files.key());
    }

    /** Returns the file of the trusted root certificates, or empty if the JVM's trust store is used. */
    public Optional<Path> roots() {
        return Optional.ofNullable(files.roots());
    }

    /**
     * Returns a context with these settings for the nodes' HTTP ports. It supports only an {@code SSLEngine} that is created with the
     * node's host, as {@code java.net.http.HttpClient} and Netty do. The files are read once, by this call.
     *
     * @throws IllegalArgumentException if a file is missing or invalid
     */
    public SSLContext loadSslContext() {
        return ClientTlsContexts.jdkContext(files);
    }

    ClientTlsFiles files() {
        return files;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClientTls tls && files.equals(tls.files);
    }

    @Override
    public int hashCode() {
        return files.hashCode();
    }

    @Override
    public String toString() {
        return files.toString();
    }
}
