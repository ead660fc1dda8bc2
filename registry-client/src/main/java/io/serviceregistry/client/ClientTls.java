package io.serviceregistry.client;

import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Whom a client believes to be a node, for {@link RegistryClient.Builder#tls}. A node's certificate must lead to one of the roots, and
 * name the host or IP address by which the client knows the node.
 *
 * <p>Immutable.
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
     * Trusts the certificates of a PEM file, and no others. The client reads the file when it is built, and then every two seconds: a
     * change counts for new connections. While the file is missing or broken, the former roots stay.
     */
    public static ClientTls trusting(Path roots) {
        return new ClientTls(Objects.requireNonNull(roots, "roots"), null, null);
    }

    /** Trusts what the JVM trusts when the client is built: its {@code cacerts}, or {@code javax.net.ssl.trustStore}. */
    public static ClientTls trustingJvmRoots() {
        return new ClientTls(null, null, null);
    }

    /**
     * Also shows a certificate, whose URI {@code spiffe://...} names the caller. Both files are PEM, may be one, and are read again as
     * the roots are. The key is RSA, EC or Ed25519, without a password.
     */
    public ClientTls withCertificate(Path certificate, Path key) {
        return new ClientTls(
                roots, Objects.requireNonNull(certificate, "certificate"), Objects.requireNonNull(key, "key"));
    }

    /** The file of the client's certificate; empty when it shows none. */
    public Optional<Path> certificate() {
        return Optional.ofNullable(certificate);
    }

    /** The file of that certificate's key. */
    public Optional<Path> key() {
        return Optional.ofNullable(key);
    }

    /** The file of the roots; empty for those of the JVM. */
    public Optional<Path> roots() {
        return Optional.ofNullable(roots);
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
                + (certificate == null ? "" : ", showing " + certificate);
    }
}
