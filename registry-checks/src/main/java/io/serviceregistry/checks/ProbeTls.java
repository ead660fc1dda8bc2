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

/** TLS for the connection of a probe. Its contexts are made when the first probe needs one. */
final class ProbeTls {
    private static final int MAX_SESSIONS = 4_096; // to resume; some kilobytes each
    private static final Map<Boolean, SslContext> BY_SKIP_VERIFY = new ConcurrentHashMap<>();

    private ProbeTls() {}

    /** Adds TLS if the target has it, and offers the protocol by ALPN. */
    static void addTo(Channel channel, Target target, Map<String, String> headers, String protocol) {
        if (!target.tls()) {
            return;
        }
        String name = nameOf(target, headers);
        SslHandler tls = BY_SKIP_VERIFY
                .computeIfAbsent(target.skipVerify(), ProbeTls::context)
                .newHandler(channel.alloc(), name, target.port());
        SSLParameters parameters = tls.engine().getSSLParameters();
        // Netty 4.2 compares names by default, 4.1 does not.
        parameters.setEndpointIdentificationAlgorithm(target.skipVerify() ? "" : "HTTPS");
        parameters.setApplicationProtocols(new String[] {protocol});
        if (!Lookups.isAddress(name) && name.matches("[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?")) {
            // By itself the JDK names only hosts with a dot.
            parameters.setServerNames(List.of(new SNIHostName(name)));
        }
        tls.engine().setSSLParameters(parameters);
        tls.setHandshakeTimeoutMillis(0); // the probe has its own
        channel.pipeline().addLast(tls);
    }

    /** What the server is asked for and its certificate must name: for a bare address the header Host, if there is one. */
    private static String nameOf(Target target, Map<String, String> headers) {
        return headers.entrySet().stream()
                .filter(header -> header.getKey().equalsIgnoreCase("Host") && Lookups.isAddress(target.host()))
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
