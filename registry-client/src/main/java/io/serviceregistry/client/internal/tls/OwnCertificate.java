package io.serviceregistry.client.internal.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The client's certificate chain and private key for mTLS. */
record OwnCertificate(List<X509Certificate> chain, PrivateKey key) {
    /** Matches an unencrypted PEM key. An encrypted key has a different label, or headers that contain a hyphen. */
    private static final Pattern KEY = Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([^-]*)-----END");

    /** Reads both files, and throws IllegalArgumentException if they are unusable. A node would abort the handshake without a reason. */
    static OwnCertificate read(Path certificate, Path key) {
        AsciiFile file = new AsciiFile("TLS certificate", certificate, "a valid certificate in PEM");
        List<X509Certificate> chain = CertificateChain.leafFirst(RootsFile.read(file));
        X509Certificate own = chain.get(0);
        if (own.getNotAfter().toInstant().isBefore(Instant.now())) {
            throw file.wrong("expired at " + own.getNotAfter().toInstant());
        }
        CertificateChain.findUnsupportedKey(own).ifPresent(unsupported -> {
            throw new AsciiFile(file.role(), certificate, CertificateChain.SUPPORTED_KEYS).wrong("has " + unsupported);
        });
        return new OwnCertificate(chain, otherHalf(own.getPublicKey(), key));
    }

    private static PrivateKey otherHalf(PublicKey certified, Path key) {
        AsciiFile file = new AsciiFile("TLS key", key, "the certificate's key in PEM, without a password");
        Matcher block = KEY.matcher(file.text());
        if (!block.find()) {
            throw file.wrong("contains no key, or an encrypted one");
        }
        try {
            byte[] bytes = Base64.getMimeDecoder().decode(RootsFile.base64(block.group(2)));
            return PrivateKeys.otherHalf(
                    block.group(1) == null ? bytes : PrivateKeys.toPkcs8(bytes, certified), certified);
        } catch (GeneralSecurityException | RuntimeException e) {
            throw file.wrong("is damaged, or does not match the certificate");
        }
    }

    /** Returns the certificate's subject, and never the key. */
    @Override
    public String toString() {
        return chain.get(0).getSubjectX500Principal().toString();
    }
}
