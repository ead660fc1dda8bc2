package io.serviceregistry.node.net.tls;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Set;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the context of the client ports with BoringSSL. Only this class loads the native library. */
final class BoringSslContextFactory {
    private static final Logger LOG = LoggerFactory.getLogger(BoringSslContextFactory.class);

    private BoringSslContextFactory() {}

    /**
     * Returns a context with its own ticket keys, or logs why there is none and returns null. The garbage collector frees
     * its native memory, because connections may use it after a reload.
     */
    static @Nullable SslContext create(PrivateKey key, X509Certificate[] chain, TrustManager roots)
            throws SSLException {
        if (!OpenSsl.isAvailable()) {
            LOG.warn(
                    "Using the JDK's TLS, because BoringSSL cannot be loaded. It needs Linux with glibc, and a writable directory without noexec,"
                            + " which -Dio.netty.native.workdir=DIR names: {}",
                    String.valueOf(OpenSsl.unavailabilityCause()));
            return null;
        }
        if (!Set.of("RSA", "EC").contains(key.getAlgorithm())) {
            LOG.warn(
                    "Using the JDK's TLS, because BoringSSL needs an RSA or EC key, and tls.key is {}",
                    key.getAlgorithm());
            return null;
        }
        SslContext context = SslContextBuilder.forServer(key, chain)
                .sslProvider(SslProvider.OPENSSL)
                .trustManager(roots)
                .clientAuth(ClientAuth.OPTIONAL)
                .protocols(NodeTls.VERSIONS)
                .ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                .applicationProtocolConfig(NodeTls.alpn("h2", "http/1.1"))
                .build();
        // Resume with tickets only. Netty gives the values of a cached session, including ClientCertificateIdentity,
        // to any connection that offers its id, even if BoringSSL then declines to resume it.
        ((OpenSslSessionContext) context.sessionContext()).setSessionCacheEnabled(false);
        return context;
    }
}
