package io.serviceregistry.internal.tls;

import io.serviceregistry.internal.Certificates;
import java.io.EOFException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** The client's certificate chain and private key for mTLS. */
public record ClientCertificateAndKey(List<X509Certificate> chain, PrivateKey key) {
    /** Reads both files, and throws IllegalArgumentException if they are unusable. A node would abort the handshake without a reason. */
    public static ClientCertificateAndKey read(Path certificate, Path key) {
        return read(certificate, key, Instant.now());
    }

    /** Like {@link #read(Path, Path)}, for a program that must start even if the certificate has expired. */
    public static ClientCertificateAndKey readIgnoringExpiry(Path certificate, Path key) {
        return read(certificate, key, Instant.MIN);
    }

    private static ClientCertificateAndKey read(Path certificate, Path key, Instant now) {
        CredentialFile file = new CredentialFile("TLS certificate", certificate, "a valid certificate in PEM");
        List<X509Certificate> chain = Certificates.leafFirst(PemCertificateReader.read(file));
        X509Certificate leaf = chain.get(0);
        if (leaf.getNotAfter().toInstant().isBefore(now)) {
            throw file.invalid("expired at " + leaf.getNotAfter().toInstant());
        }
        Certificates.findUnsupportedKey(leaf).ifPresent(unsupported -> {
            throw new CredentialFile(file.role(), certificate, Certificates.SUPPORTED_KEYS)
                    .invalid("has " + unsupported);
        });
        return new ClientCertificateAndKey(chain, readPrivateKey(leaf.getPublicKey(), key));
    }

    private static PrivateKey readPrivateKey(PublicKey certified, Path key) {
        CredentialFile file = new CredentialFile("TLS key", key, "the certificate's key in PEM, without a password");
        String text = file.text();
        try {
            for (PemBlock block : PemBlock.findAll(text, "(?:RSA |EC )?PRIVATE KEY")) {
                if (!block.isEncrypted()) {
                    return block.privateKeyOf(certified);
                }
            }
        } catch (EOFException | GeneralSecurityException | RuntimeException e) {
            throw file.invalid("is damaged, or does not match the certificate");
        }
        throw file.invalid("contains no key, or an encrypted one");
    }

    /** Returns the certificate's subject, and never the key. */
    @Override
    public String toString() {
        return chain.get(0).getSubjectX500Principal().toString();
    }
}
