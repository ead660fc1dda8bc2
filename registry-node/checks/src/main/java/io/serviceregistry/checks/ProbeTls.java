package io.serviceregistry.checks;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The roots that a probe trusts, and the client certificate that it presents, if any. The SSL contexts are created on first use.
 * Thread-safe.
 *
 * <p>A probe must find what a new caller would. A resumed session verifies no certificate, and would hide one that has expired or been
 * replaced. Sessions are therefore resumed only if neither side verifies one.
 */
public final class ProbeTls {
    private static final int MAX_SESSIONS = 4_096; // cached for resumption; a few kilobytes each

    /** The JDK caches sessions by host and port, and none for this port. */
    private static final int UNKNOWN_PORT = -1;

    private final Map<Boolean, SslContext> bySkipVerify = new ConcurrentHashMap<>();
    private final Callable<TrustManager> verifier;
    private final @Nullable KeyManager certificate;

    private ProbeTls(Callable<TrustManager> verifier, @Nullable KeyManager certificate) {
        this.verifier = verifier;
        this.certificate = certificate;
    }

    /** Returns settings without a client certificate. {@code verifier} is called by the first probe that verifies a server. */
    public static ProbeTls verifyingWith(Callable<TrustManager> verifier) {
        return new ProbeTls(verifier, null);
    }

    /** Returns a copy that presents a client certificate. Any caller that may define a check can then send requests under its identity. */
    public ProbeTls withCertificate(KeyManager own) {
        return new ProbeTls(verifier, own);
    }

    /** Adds a TLS handler if the target uses TLS, and offers the protocols through ALPN. */
    void addTo(Channel channel, ProbeTarget target, Map<String, String> headers, String... protocols) {
        if (!target.tls()) {
            return;
        }
        String name = target.serverName().isEmpty() ? serverName(target, headers) : target.serverName();
        SslHandler tls = bySkipVerify
                .computeIfAbsent(target.skipVerify(), this::context)
                .newHandler(channel.alloc(), name, resumes(target.skipVerify()) ? target.port() : UNKNOWN_PORT);
        SSLParameters parameters = tls.engine().getSSLParameters();
        // Netty 4.2 verifies host names by default, but 4.1 does not.
        parameters.setEndpointIdentificationAlgorithm(target.skipVerify() ? "" : "HTTPS");
        parameters.setApplicationProtocols(protocols);
        if (!ProbeHostResolver.isAddress(name) && name.matches("[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?")) {
            // By default, the JDK sends SNI only for host names that contain a dot.
            parameters.setServerNames(List.of(new SNIHostName(name)));
        }
        tls.engine().setSSLParameters(parameters);
        tls.setHandshakeTimeoutMillis(0); // the probe timeout applies instead
        channel.pipeline().addLast(tls);
    }

    /** Returns the name for SNI and certificate verification: the target host, or the Host header if the target is an IP address. */
    private static String serverName(ProbeTarget target, Map<String, String> headers) {
        return headers.entrySet().stream()
                .filter(header ->
                        header.getKey().equalsIgnoreCase("Host") && ProbeHostResolver.isAddress(target.host()))
                .map(header -> header.getValue().strip().replaceFirst(":[0-9]+$", ""))
                .findFirst()
                .orElse(target.host());
    }

    private boolean resumes(boolean skipVerify) {
        return skipVerify && certificate == null;
    }

    private SslContext context(boolean skipVerify) {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .sessionCacheSize(resumes(skipVerify) ? MAX_SESSIONS : 1);
        if (certificate != null) {
            builder.keyManager(certificate);
        }
        try {
            return (skipVerify
                            ? builder.trustManager(InsecureTrustManagerFactory.INSTANCE)
                            : builder.trustManager(verifier.call()))
                    .build();
        } catch (Exception e) {
            throw new IllegalStateException("TLS cannot be set up", e);
        }
    }
}
