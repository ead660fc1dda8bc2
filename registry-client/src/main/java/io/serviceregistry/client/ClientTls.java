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

    private ClientTls(@Nullable Path roots) {
        this.roots = roots;
    }

    /**
     * Trusts the certificates of a PEM file, and no others. The client reads the file when it is built, and then every two seconds: a
     * change counts for new connections. While the file is missing or broken, the former roots stay.
     */
    public static ClientTls trusting(Path roots) {
        return new ClientTls(Objects.requireNonNull(roots, "roots"));
    }

    /** Trusts what the JVM trusts when the client is built: its {@code cacerts}, or {@code javax.net.ssl.trustStore}. */
    public static ClientTls trustingJvmRoots() {
        return new ClientTls(null);
    }

    /** The file of the roots; empty for those of the JVM. */
    public Optional<Path> roots() {
        return Optional.ofNullable(roots);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClientTls tls && Objects.equals(roots, tls.roots);
    }

    @Override
    public int hashCode() {
        return Objects.hashCode(roots);
    }

    @Override
    public String toString() {
        return "TLS trusting " + (roots == null ? "the JVM's roots" : roots);
    }
}
