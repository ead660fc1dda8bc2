package io.serviceregistry.client.internal.tls;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.internal.tls.ClientCertificateAndKey;
import io.serviceregistry.internal.tls.PemCertificateReader;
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
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS context of one client. It is rebuilt entirely when its files change: if only the trust manager were replaced, a resumed session
 * could still rely on a removed root.
 *
 * <p>Thread-safe. Connections only read a volatile field. The files are read by the thread that calls {@link #reload}.
 */
public final class ClientTlsContexts {
    /**
     * Interval for {@link #reload}. Shorter than the nodes' 10 s, so that a new root is trusted before a node presents a new certificate.
     */
    public static final Duration RELOAD_INTERVAL = Duration.ofSeconds(2);

    private static final ClientLog log = ClientLog.of(ClientTlsContexts.class);

    private final ClientTlsFiles tls;
    private final boolean rootsMayChange;
    private final boolean certificateMayChange;
    private volatile SslContext current;
    private List<X509Certificate> roots; // guarded by this; used by the current context
    private @Nullable ClientCertificateAndKey certificate; // guarded by this; used by the current context
    private final Map<String, String> lastWarnings = new HashMap<>(); // guarded by this

    /**
     * Reads the TLS files.
     *
     * @throws IllegalArgumentException if they are unusable
     */
    public ClientTlsContexts(ClientTlsFiles tls) {
        this.tls = tls;
        rootsMayChange = tls.roots() != null && Files.isRegularFile(tls.roots());
        certificateMayChange =
                Stream.of(tls.certificate(), tls.key()).allMatch(file -> file != null && Files.isRegularFile(file));
        roots = readRoots(tls);
        certificate = readCertificate(tls);
        current = context(tls, roots, certificate);
    }

    /** Returns the context for connections to one node, whose certificate must be valid for {@code host}. */
    public SslContext forNode(String host, int port) {
        return new PerNodeSslContext(() -> current, host, port);
    }

    /** Reads the TLS files, and returns a JDK context that negotiates no application protocol. */
    public static SSLContext jdkContext(ClientTlsFiles tls) {
        ClientCertificateAndKey certificate = readCertificate(tls);
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    certificate == null ? null : new KeyManager[] {new ClientCertificateSelector(certificate)},
                    new TrustManager[] {verifier(tls, readRoots(tls))},
                    null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    /** Returns true if any TLS file can be reloaded. The JVM's default roots and pipes cannot. */
    public boolean mayChange() {
        return rootsMayChange || certificateMayChange;
    }

    /**
     * Reloads the TLS files. If a file is invalid, keeps its previous content and logs one warning. Blocks.
     *
     * @return true if the client certificate changed
     */
    public synchronized boolean reload() {
        ClientCertificateAndKey before = certificate;
        if (rootsMayChange) {
            tryReload("keeping the previous roots", () -> rebuildIfChanged(readRoots(tls), certificate));
        }
        if (certificateMayChange) {
            tryReload("keeping the previous certificate", () -> rebuildIfChanged(roots, readCertificate(tls)));
        }
        return !Objects.equals(before, certificate);
    }

    private void tryReload(String otherwise, Runnable change) {
        try {
            change.run();
            lastWarnings.remove(otherwise);
        } catch (IllegalArgumentException e) {
            String warning = String.valueOf(e.getMessage());
            if (!warning.equals(lastWarnings.put(otherwise, warning))) {
                log.warn("{}; {}", warning, otherwise);
            }
        }
    }

    private void rebuildIfChanged(List<X509Certificate> newRoots, @Nullable ClientCertificateAndKey newCertificate) {
        if (!newRoots.equals(roots) || !Objects.equals(newCertificate, certificate)) {
            current = context(tls, newRoots, newCertificate);
            roots = newRoots;
            certificate = newCertificate;
            log.info("New connections use the changed files of {}", tls);
        }
    }

    private static List<X509Certificate> readRoots(ClientTlsFiles tls) {
        return tls.roots() == null ? List.of() : PemCertificateReader.read(tls.roots());
    }

    private static @Nullable ClientCertificateAndKey readCertificate(ClientTlsFiles tls) {
        return tls.certificate() == null || tls.key() == null
                ? null
                : ClientCertificateAndKey.read(tls.certificate(), tls.key());
    }

    private static ServerCertificateVerifier verifier(ClientTlsFiles tls, List<X509Certificate> roots)
            throws GeneralSecurityException {
        Path file = tls.roots();
        return file == null ? ServerCertificateVerifier.ofJvm() : ServerCertificateVerifier.of(roots, file);
    }

    private static SslContext context(
            ClientTlsFiles tls, List<X509Certificate> roots, @Nullable ClientCertificateAndKey certificate) {
        SslContextBuilder client = SslContextBuilder.forClient();
        if (certificate != null) {
            client.keyManager(new ClientCertificateSelector(certificate));
        }
        try {
            return GrpcSslContexts.configure(client, SslProvider.JDK)
                    .trustManager(verifier(tls, roots))
                    .build();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }
}
