package io.serviceregistry.internal.tls;

import io.serviceregistry.internal.Certificates;
import io.serviceregistry.internal.PrivateKeyParser;
import java.io.EOFException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A block of PEM text (RFC 7468). The JDK's {@link CertificateFactory} cannot split such text itself, because it rejects a file that has
 * both a key and certificates.
 */
public record PemBlock(String label, String body) {
    /**
     * Returns the blocks whose label matches a regular expression, and ignores all other text.
     *
     * @throws EOFException if such a block has no END line
     */
    public static List<PemBlock> findAll(String text, String labels) throws EOFException {
        List<PemBlock> blocks = new ArrayList<>();
        Matcher begin = Pattern.compile("-----BEGIN (" + labels + ")-----").matcher(text);
        int end = 0;
        while (begin.find(end)) {
            String label = begin.group(1);
            end = text.indexOf("-----END " + label + "-----", begin.end());
            if (end < 0) {
                throw new EOFException("a " + label + " block has no END line");
            }
            blocks.add(new PemBlock(label, text.substring(begin.end(), end)));
        }
        return blocks;
    }

    /** Returns the decoded body, or throws {@link IllegalArgumentException} if it is not Base64. */
    public byte[] bytes() {
        return Base64.getDecoder().decode(Certificates.base64(body));
    }

    public X509Certificate certificate() throws CertificateException {
        return Certificates.parse(bytes());
    }

    public boolean isEncrypted() {
        return label.startsWith("ENCRYPTED") || body.contains("Proc-Type:");
    }

    /** Returns the private key in this block. Throws if it does not match the given public key. */
    public PrivateKey privateKeyOf(PublicKey publicKey) throws GeneralSecurityException {
        byte[] pkcs8 = label.equals("PRIVATE KEY") ? bytes() : PrivateKeyParser.toPkcs8(bytes(), publicKey);
        return PrivateKeyParser.parseMatching(pkcs8, publicKey);
    }

    /** Returns the label, and never the body, which may be secret. */
    @Override
    public String toString() {
        return label;
    }
}
