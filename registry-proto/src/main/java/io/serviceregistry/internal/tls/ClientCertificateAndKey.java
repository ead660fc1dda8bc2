package io.serviceregistry.internal.tls;

import io.serviceregistry.internal.Certificates;
import io.serviceregistry.internal.PrivateKeyParser;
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
public record ClientCertificateAndKey(List<X509Certificate> chain, PrivateKey key) {
    /** Matches an unencrypted PEM key. An encrypted key has a different label, or headers that contain a hyphen. */
    private static final Pattern KEY = Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([^-]*)-----END");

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
        Matcher block = KEY.matcher(file.text());
        if (!block.find()) {
            throw file.invalid("contains no key, or an encrypted one");
        }
        try {
            byte[] bytes = Base64.getMimeDecoder().decode(Certificates.base64(block.group(2)));
            return PrivateKeyParser.parseMatching(
                    block.group(1) == null ? bytes : PrivateKeyParser.toPkcs8(bytes, certified), certified);
        } catch (GeneralSecurityException | RuntimeException e) {
            throw file.invalid("is damaged, or does not match the certificate");
        }
    }

    /** Returns the certificate's subject, and never the key. */
    @Override
    public String toString() {
        return chain.get(0).getSubjectX500Principal().toString();
    }
}
