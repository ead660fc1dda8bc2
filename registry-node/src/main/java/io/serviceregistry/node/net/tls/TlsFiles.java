package io.serviceregistry.node.net.tls;

import io.serviceregistry.internal.Certificates;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.section.TlsConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.TlsProvider;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * The contents of a node's certificate, key and CA files at one point in time. Compared by content, because modification times are
 * unreliable if symbolic links are swapped.
 */
record TlsFiles(PemFile cert, PemFile key, PemFile ca, PemFile nodesCa) {
    /** The authentication type that the JDK passes to trust managers for TLS 1.3. */
    private static final String KEY_EXCHANGE = "UNKNOWN";

    /** The password of the in-memory key store, which is never written to disk. */
    private static final char[] NO_PASSWORD = {};

    static TlsFiles read(TlsConfig config) throws InvalidTlsFileException {
        PemFile ca = PemFile.read(TlsConfig.CA, config.ca().orElseThrow());
        return new TlsFiles(
                PemFile.read(TlsConfig.CERT, config.cert().orElseThrow()),
                PemFile.read(TlsConfig.KEY, config.key().orElseThrow()),
                ca,
                config.nodesCa().isPresent()
                        ? PemFile.read(TlsConfig.NODES_CA, config.nodesCa().get())
                        : ca);
    }

    /** Validates the node's certificate, and throws if other nodes with the same trusted roots would reject it. */
    void check(NodeCertificateNames names, String nodeId) throws InvalidTlsFileException {
        X509Certificate[] chain = chain();
        if (!names.isIssuedTo(chain[0], nodeId)) {
            throw cert.unusable("is issued for " + NodeCertificateNames.describe(chain[0])
                    + " (expected: exactly one URI, " + names.uriOf(nodeId) + ", in the first certificate)");
        }
        Optional<String> unsupported = Certificates.findUnsupportedKey(chain[0]);
        if (unsupported.isPresent()) {
            throw cert.unusable("has " + unsupported.get() + " (expected: " + Certificates.SUPPORTED_KEYS + ')');
        }
        for (X509Certificate each : chain) {
            try {
                each.checkValidity();
            } catch (CertificateException e) {
                throw cert.unusable("is valid from " + each.getNotBefore().toInstant() + " to "
                        + each.getNotAfter().toInstant() + " (expected: valid now, by this machine's clock)");
            }
        }
        try {
            X509TrustManager roots = TrustedRoots.trustManager(nodesCa);
            roots.checkServerTrusted(chain, KEY_EXCHANGE);
            roots.checkClientTrusted(chain, KEY_EXCHANGE);
        } catch (GeneralSecurityException | IOException | RuntimeException e) {
            throw cert.unusable("is not trusted (expected: a chain to a root in " + nodesCa.key()
                    + ", for serverAuth and clientAuth): " + e.getMessage());
        }
    }

    /** Returns the hosts of a member's client addresses that the certificate does not name. Nodes verify each other by URI instead. */
    List<String> missingHosts(ClusterMember member) throws InvalidTlsFileException {
        X509Certificate leaf = chain()[0];
        return Stream.concat(Stream.of(member.grpc()), member.http().stream())
                .map(HostPort::host)
                .distinct()
                .filter(host -> !NodeCertificateNames.isValidFor(leaf, host))
                .toList();
    }

    /** Creates new TLS contexts with empty session caches. */
    NodeTlsContexts toContexts(NodeCertificateNames names, TlsHandshakeMonitor handshakes, TlsProvider provider)
            throws InvalidTlsFileException {
        X509Certificate[] chain = chain();
        try {
            KeyStore own = emptyStore();
            PrivateKey privateKey = key.privateKeyOf(chain[0].getPublicKey());
            own.setKeyEntry("node", privateKey, NO_PASSWORD, chain);
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(own, NO_PASSWORD);
            X509TrustManager clientRoots = TrustedRoots.trustManager(ca);
            return new NodeTlsContexts(
                    context(keys, new NodeTrustVerifier(TrustedRoots.trustManager(nodesCa), names, handshakes)),
                    context(keys, clientRoots),
                    provider == TlsProvider.BORINGSSL
                            ? BoringSslContextFactory.create(privateKey, chain, clientRoots)
                            : null,
                    clientRoots,
                    keys,
                    CertificateExpiry.of(this));
        } catch (GeneralSecurityException | IOException | RuntimeException e) {
            throw cert.unusable("cannot be used: " + e.getMessage());
        }
    }

    private X509Certificate[] chain() throws InvalidTlsFileException {
        return Certificates.leafFirst(cert.certificates()).toArray(X509Certificate[]::new);
    }

    private static SSLContext context(KeyManagerFactory keys, TrustManager trust) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), new TrustManager[] {trust}, null);
        return context;
    }

    /** Returns an empty JKS key store. PKCS #12 would spend 10,000 key derivation rounds on encrypting a key that never leaves memory. */
    static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }
}
