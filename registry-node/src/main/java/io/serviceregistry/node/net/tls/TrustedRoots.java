package io.serviceregistry.node.net.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Creates TLS contexts and trust managers that trust only the CA certificates in one PEM file. */
public final class TrustedRoots {
    private TrustedRoots() {}

    /**
     * Reads the file and returns a context for connections to a server outside the cluster.
     *
     * @param key the configuration key that names the file
     * @throws IOException if the file is unusable; the message names the key and the file
     */
    public static SSLContext clientContext(String key, Path file) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {trustManager(PemFile.read(key, file))}, null);
            return context;
        } catch (InvalidTlsFileException | GeneralSecurityException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    static X509TrustManager trustManager(PemFile roots)
            throws GeneralSecurityException, IOException, InvalidTlsFileException {
        KeyStore store = TlsFiles.emptyStore();
        for (X509Certificate root : roots.certificates()) {
            store.setCertificateEntry("root-" + store.size(), root);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        return (X509TrustManager) trust.getTrustManagers()[0];
    }
}
