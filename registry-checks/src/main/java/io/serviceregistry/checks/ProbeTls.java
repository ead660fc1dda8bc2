package io.serviceregistry.checks;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/** Adds TLS to the connections of probes. The SSL contexts are created on first use. */
final class ProbeTls {
    private static final int MAX_SESSIONS = 4_096; // cached for resumption; a few kilobytes each
    private static final Map<Boolean, SslContext> BY_SKIP_VERIFY = new ConcurrentHashMap<>();

    private ProbeTls() {}

    /** Adds a TLS handler if the target uses TLS, and offers the protocol through ALPN. */
    static void addTo(Channel channel, ProbeTarget target, Map<String, String> headers, String protocol) {
        if (!target.tls()) {
            return;
        }
        String name = target.serverName().isEmpty() ? serverName(target, headers) : target.serverName();
        SslHandler tls = BY_SKIP_VERIFY
                .computeIfAbsent(target.skipVerify(), ProbeTls::context)
                .newHandler(channel.alloc(), name, target.port());
        SSLParameters parameters = tls.engine().getSSLParameters();
        // Netty 4.2 verifies host names by default, but 4.1 does not.
        parameters.setEndpointIdentificationAlgorithm(target.skipVerify() ? "" : "HTTPS");
        parameters.setApplicationProtocols(new String[] {protocol});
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

    private static SslContext context(boolean skipVerify) {
        SslContextBuilder builder =
                SslContextBuilder.forClient().sslProvider(SslProvider.JDK).sessionCacheSize(MAX_SESSIONS);
        try {
            return (skipVerify ? builder.trustManager(InsecureTrustManagerFactory.INSTANCE) : builder).build();
        } catch (SSLException e) {
            throw new UncheckedIOException(e);
        }
    }
}
