package io.serviceregistry.cli.certs;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;

/** A private key with its certificate. Not a record, so that {@code toString} never prints the key. */
final class CertifiedKey {
    private final X509Certificate certificate;
    private final PrivateKey key;

    CertifiedKey(X509Certificate certificate, PrivateKey key) {
        this.certificate = certificate;
        this.key = key;
    }

    X509Certificate certificate() {
        return certificate;
    }

    PrivateKey key() {
        return key;
    }

    /** Returns true if the private key matches the certificate's public key. */
    boolean isPair() throws GeneralSecurityException {
        if (!certificate.getPublicKey().getAlgorithm().equals(key.getAlgorithm())) {
            return false;
        }
        Signature signature = Signature.getInstance(CertificateIssuer.SIGNATURE);
        signature.initSign(key);
        byte[] proof = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        return signature.verify(proof);
    }
}
