package io.serviceregistry.internal.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a server's certificate with the JDK's trust manager. Thread-safe.
 *
 * <p>The JDK rejects a host such as {@code registry_n1} regardless of the certificate, although container runtimes assign such names and
 * OpenSSL accepts them. For these hosts the JDK verifies only the chain, and the certificate must have exactly that DNS name. Wildcards do
 * not match.
 */
public class ServerTrustManager extends X509ExtendedTrustManager {
    private static final int DNS_NAME = 2; // GeneralName tag in RFC 5280
    private static final int IP_ADDRESS = 7;

    private final X509ExtendedTrustManager jdk;

    /** Creates a trust manager for these roots, or for the JVM's trust store if they are null. */
    public ServerTrustManager(@Nullable Collection<? extends Certificate> roots) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(roots == null ? null : keyStore(roots));
        this.jdk = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    /** Verifies the chain and the engine's peer host. As in the JDK, only a host mismatch is a plain {@link CertificateException}. */
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        String host = engine.getPeerHost();
        if (isValidJdkHost(host)) {
            jdk.checkServerTrusted(chain, authType, engine);
            return;
        }
        checkChain(chain, authType);
        if (names(chain[0], Set.of(DNS_NAME)).stream().noneMatch(withoutFinalDot(host)::equalsIgnoreCase)) {
            throw new CertificateException("No subject alternative DNS name matching " + host + " found.");
        }
    }

    /** Verifies the chain, but not the host. */
    protected final void checkChain(X509Certificate[] chain, String authType) throws CertificateException {
        jdk.checkServerTrusted(chain, authType);
    }

    /** Returns the DNS names and IP addresses of a certificate. */
    protected static List<String> hostsOf(X509Certificate certificate) throws CertificateException {
        return names(certificate, Set.of(DNS_NAME, IP_ADDRESS));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return jdk.getAcceptedIssuers();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw unsupportedCheck();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw unsupportedCheck();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw unsupportedCheck();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw unsupportedCheck();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        throw unsupportedCheck();
    }

    private static KeyStore keyStore(Collection<? extends Certificate> roots) throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        try {
            store.load(null, null);
        } catch (IOException e) {
            throw new KeyStoreException(e); // cannot happen without a stream
        }
        for (Certificate root : roots) {
            store.setCertificateEntry("root-" + store.size(), root);
        }
        return store;
    }

    private static List<String> names(X509Certificate certificate, Set<Integer> kinds) throws CertificateException {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> kinds.contains((Integer) name.get(0)))
                    .map(name -> String.valueOf(name.get(1)))
                    .toList();
        } catch (RuntimeException e) { // thrown by the JDK for an address that it cannot format
            throw new CertificateParsingException(
                    "the names in the certificate of " + certificate.getSubjectX500Principal() + " cannot be read", e);
        }
    }

    private static boolean isValidJdkHost(String host) {
        try {
            SNIHostName unused = new SNIHostName(withoutFinalDot(host));
            return true;
        } catch (IllegalArgumentException e) {
            return host.contains(":"); // an IPv6 address
        }
    }

    private static String withoutFinalDot(String host) {
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    private static CertificateException unsupportedCheck() {
        return new CertificateException(
                "only server certificates can be verified, and only with an SSLEngine that has the peer host");
    }
}
