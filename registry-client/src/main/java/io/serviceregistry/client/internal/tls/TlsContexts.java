package io.serviceregistry.client.internal.tls;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.serviceregistry.client.ClientTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS context of one client, made anew as a whole when its roots change: with only another trust manager, a resumed session would
 * pass a root that was removed.
 *
 * <p>Thread-safe. Connections only read a field; the file is read by who calls {@link #reload}.
 */
public final class TlsContexts {
    /** For {@link #reload}: a new root should count sooner than the nodes, which look every 10 s, use a new certificate. */
    public static final Duration RELOAD_INTERVAL = Duration.ofSeconds(2);

    private static final Logger log = LoggerFactory.getLogger(TlsContexts.class);

    private final @Nullable Path file;
    private volatile SslContext current;
    private List<X509Certificate> roots; // guarded by this; those of current
    private @Nullable String complaint; // guarded by this

    /**
     * Reads the roots.
     *
     * @throws IllegalArgumentException when they are of no use
     */
    public TlsContexts(ClientTls tls) {
        file = tls.roots().orElse(null);
        roots = file == null ? List.of() : RootsFile.read(file);
        current = context(file, roots);
    }

    /** For the connections to one node, whose certificate must name this host. */
    public SslContext to(String host, int port) {
        return new NodeContext(() -> current, host, port);
    }

    /** Whether there is anything to read again: not for the JVM's roots, nor for a pipe of the shell. */
    public boolean mayChange() {
        return file != null && Files.isRegularFile(file);
    }

    /** Takes the file as it is now; if it is broken, keeps the former roots and logs that once. Blocks. */
    public synchronized void reload() {
        if (file == null) {
            return;
        }
        try {
            List<X509Certificate> read = RootsFile.read(file);
            if (!read.equals(roots)) {
                current = context(file, read);
                roots = read;
                log.info("{} has changed: new connections trust its {} root(s)", file, read.size());
            }
            complaint = null;
        } catch (IllegalArgumentException e) {
            if (!Objects.equals(complaint, e.getMessage())) {
                complaint = e.getMessage();
                log.warn("{}; the former roots stay", complaint);
            }
        }
    }

    private static SslContext context(@Nullable Path file, List<X509Certificate> roots) {
        try {
            NodeTrust trust = file == null ? NodeTrust.ofJvm() : NodeTrust.of(roots, file);
            return GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                    .trustManager(trust)
                    .build();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }
}
