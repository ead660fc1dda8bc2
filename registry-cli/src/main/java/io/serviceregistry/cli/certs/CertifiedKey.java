package io.serviceregistry.cli.certs;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;

/** A private key with its certificate. */
record CertifiedKey(X509Certificate certificate, PrivateKey key) {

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

    /** Returns the subject of the certificate, and never the key. */
    @Override
    public String toString() {
        return certificate.getSubjectX500Principal().toString();
    }
}
