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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS context of one client. It is rebuilt entirely when its files change: if only the trust manager were replaced, a resumed session
 * could still rely on a removed root.
 *
 * <p>Thread-safe. Connections only read a volatile field. The files are read by the thread that calls {@link #reload}.
 */
public final class TlsContexts {
    /**
     * Interval for {@link #reload}. Shorter than the nodes' 10 s, so that a new root is trusted before a node presents a new certificate.
     */
    public static final Duration RELOAD_INTERVAL = Duration.ofSeconds(2);

    private static final Logger log = LoggerFactory.getLogger(TlsContexts.class);

    private final ClientTls tls;
    private final boolean rootsMayChange;
    private final boolean ownMayChange;
    private volatile SslContext current;
    private List<X509Certificate> roots; // guarded by this; used by the current context
    private @Nullable OwnCertificate own; // guarded by this; used by the current context
    private final Map<String, String> complaints = new HashMap<>(); // guarded by this

    /**
     * Reads the TLS files.
     *
     * @throws IllegalArgumentException if they are unusable
     */
    public TlsContexts(ClientTls tls) {
        this.tls = tls;
        rootsMayChange = tls.roots().filter(Files::isRegularFile).isPresent();
        ownMayChange = Stream.of(tls.certificate(), tls.key())
                .allMatch(file -> file.filter(Files::isRegularFile).isPresent());
        roots = readRoots(tls);
        own = readOwn(tls);
        current = context(tls, roots, own);
    }

    /** Returns the context for connections to one node, whose certificate must be valid for {@code host}. */
    public SslContext to(String host, int port) {
        return new NodeContext(() -> current, host, port);
    }

    /** Returns true if any TLS file can be reloaded. The JVM's default roots and pipes cannot. */
    public boolean mayChange() {
        return rootsMayChange || ownMayChange;
    }

    /**
     * Reloads the TLS files. If a file is invalid, keeps its previous content and logs one warning. Blocks.
     *
     * @return true if the client certificate changed
     */
    public synchronized boolean reload() {
        OwnCertificate before = own;
        if (rootsMayChange) {
            attempt("keeping the previous roots", () -> use(readRoots(tls), own));
        }
        if (ownMayChange) {
            attempt("keeping the previous certificate", () -> use(roots, readOwn(tls)));
        }
        return !Objects.equals(before, own);
    }

    private void attempt(String otherwise, Runnable change) {
        try {
            change.run();
            complaints.remove(otherwise);
        } catch (IllegalArgumentException e) {
            String complaint = String.valueOf(e.getMessage());
            if (!complaint.equals(complaints.put(otherwise, complaint))) {
                log.warn("{}; {}", complaint, otherwise);
            }
        }
    }

    private void use(List<X509Certificate> newRoots, @Nullable OwnCertificate newOwn) {
        if (!newRoots.equals(roots) || !Objects.equals(newOwn, own)) {
            current = context(tls, newRoots, newOwn);
            roots = newRoots;
            own = newOwn;
            log.info("New connections use the changed files of {}", tls);
        }
    }

    private static List<X509Certificate> readRoots(ClientTls tls) {
        return tls.roots().map(RootsFile::read).orElse(List.of());
    }

    private static @Nullable OwnCertificate readOwn(ClientTls tls) {
        return tls.certificate()
                .map(file -> OwnCertificate.read(file, tls.key().orElseThrow()))
                .orElse(null);
    }

    private static SslContext context(ClientTls tls, List<X509Certificate> roots, @Nullable OwnCertificate own) {
        Path file = tls.roots().orElse(null);
        SslContextBuilder client = SslContextBuilder.forClient();
        if (own != null) {
            client.keyManager(new ShownCertificate(own));
        }
        try {
            NodeTrust trust = file == null ? NodeTrust.ofJvm() : NodeTrust.of(roots, file);
            return GrpcSslContexts.configure(client, SslProvider.JDK)
                    .trustManager(trust)
                    .build();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }
}
