package io.serviceregistry.client.internal.tls;

import io.serviceregistry.internal.tls.ClientCertificateAndKey;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager that presents the client certificate, or fails the handshake with a reason. The JDK's key managers present none if the node
 * does not list its issuer, and the client would continue as an anonymous caller.
 */
final class ClientCertificateSelector extends X509ExtendedKeyManager {
    private static final String ALIAS = "own";

    private final ClientCertificateAndKey own;

    ClientCertificateSelector(ClientCertificateAndKey own) {
        this.own = own;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, SSLEngine engine) {
        List<Principal> accepted = issuers == null ? List.of() : List.of(issuers);
        if (!accepted.isEmpty()
                && own.chain().stream()
                        .map(X509Certificate::getIssuerX500Principal)
                        .noneMatch(accepted::contains)) {
            throw new IllegalStateException(new CertificateException("the client's certificate is issued by "
                    + own.chain().get(0).getIssuerX500Principal() + ", which is not in the node's tls.ca"));
        }
        return List.of(keyTypes).contains(own.chain().get(0).getPublicKey().getAlgorithm()) ? ALIAS : null;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return own.chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return own.key();
    }

    // This method and the following ones are never called by a client-side SSLEngine.

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
        return null;
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return null;
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
        return null;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return null;
    }
}
