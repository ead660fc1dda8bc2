package io.serviceregistry.client.internal.tls;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a node's certificate with the JDK's trust manager, and gives readable reasons for a rejection.
 *
 * <p>The JDK rejects a host such as {@code registry_n1} regardless of the certificate, although container runtimes assign such names and
 * OpenSSL accepts them. For these hosts the JDK verifies only the chain, and the certificate must have exactly that DNS name. Wildcards do
 * not match.
 */
final class ServerCertificateVerifier extends X509ExtendedTrustManager {
    private static final int DNS_NAME = 2; // GeneralName tag in RFC 5280
    private static final int IP_ADDRESS = 7;

    private final X509ExtendedTrustManager jdk;
    private final String source;

    private ServerCertificateVerifier(@Nullable KeyStore roots, String source) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(roots);
        this.jdk = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        this.source = source;
    }

    static ServerCertificateVerifier ofJvm() throws GeneralSecurityException {
        return new ServerCertificateVerifier(null, "the JVM");
    }

    static ServerCertificateVerifier of(List<X509Certificate> roots, Path file)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (X509Certificate root : roots) {
            store.setCertificateEntry("root-" + store.size(), root);
        }
        return new ServerCertificateVerifier(store, file.toString());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        String host = engine.getPeerHost();
        if (!isValidJdkHost(host)) {
            checkChain(chain, authType);
            if (names(chain[0], Set.of(DNS_NAME)).stream().noneMatch(host::equalsIgnoreCase)) {
                throw wrongHost(chain[0], host, null);
            }
            return;
        }
        try {
            jdk.checkServerTrusted(chain, authType, engine);
        } catch (CertificateException e) {
            checkChain(chain, authType);
            // Only a host mismatch is a plain CertificateException. Chain errors are subclasses, even those caused by
            // this handshake's algorithm constraints.
            throw e.getClass() == CertificateException.class ? wrongHost(chain[0], host, e) : e;
        }
    }

    private void checkChain(X509Certificate[] chain, String authType) throws CertificateException {
        try {
            jdk.checkServerTrusted(chain, authType);
        } catch (CertificateException e) {
            for (X509Certificate certificate : chain) {
                checkDates(certificate);
            }
            throw new CertificateException(
                    "the node's certificate is not trusted by the roots of " + source + "; its issuer is "
                            + chain[0].getIssuerX500Principal() + detail(e),
                    e);
        }
    }

    /** Returns the JDK's reason for a rejection, or an empty string in the usual case that no trusted root was found. */
    private static String detail(CertificateException rejection) {
        Throwable reason = Objects.requireNonNullElse(rejection.getCause(), rejection);
        return reason instanceof CertPathBuilderException ? "" : " (" + reason.getMessage() + ')';
    }

    private static void checkDates(X509Certificate certificate) throws CertificateException {
        try {
            certificate.checkValidity();
        } catch (CertificateExpiredException e) {
            throw new CertificateException(
                    "the node's certificate expired at "
                            + certificate.getNotAfter().toInstant(),
                    e);
        } catch (CertificateNotYetValidException e) {
            throw new CertificateException(
                    "the node's certificate is not valid before "
                            + certificate.getNotBefore().toInstant() + ": is this machine's clock right?",
                    e);
        }
    }

    private static CertificateException wrongHost(X509Certificate certificate, String host, @Nullable Throwable cause)
            throws CertificateException {
        List<String> hosts = names(certificate, Set.of(DNS_NAME, IP_ADDRESS));
        return new CertificateException(
                "the node's certificate is not for the host " + host + "; it names "
                        + (hosts.isEmpty() ? "none" : String.join(", ", hosts)),
                cause);
    }

    private static List<String> names(X509Certificate certificate, Set<Integer> kinds) throws CertificateException {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> kinds.contains((Integer) name.get(0)))
                    .map(name -> String.valueOf(name.get(1)))
                    .toList();
        } catch (RuntimeException e) { // thrown by the JDK for an address that it cannot format
            throw new CertificateException(
                    "the names in the certificate of " + certificate.getSubjectX500Principal() + " cannot be read", e);
        }
    }

    private static boolean isValidJdkHost(String host) {
        try {
            SNIHostName unused = new SNIHostName(host);
            return true;
        } catch (IllegalArgumentException e) {
            return NetUtil.isValidIpV6Address(host);
        }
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

    private static CertificateException unsupportedCheck() {
        return new CertificateException(
                "only server certificates can be verified, and only with an SSLEngine that has the peer host");
    }
}
