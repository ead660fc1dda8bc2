package io.serviceregistry.client.internal.tls;

import io.serviceregistry.internal.tls.ClientCertificateAndKey;
import io.serviceregistry.internal.tls.ClientKeyManager;
import java.security.Principal;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * A key manager that presents the client certificate, or fails the handshake with a reason. The JDK's key managers present none if the node
 * does not list its issuer, and the client would continue as an anonymous caller.
 */
final class ClientCertificateSelector extends ClientKeyManager {
    private final ClientCertificateAndKey own;

    ClientCertificateSelector(ClientCertificateAndKey own) {
        super(own);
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
        return super.chooseEngineClientAlias(keyTypes, issuers, engine);
    }
}
