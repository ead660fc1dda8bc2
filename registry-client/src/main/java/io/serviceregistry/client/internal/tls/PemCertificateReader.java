package io.serviceregistry.client.internal.tls;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads certificates from PEM files, and tolerates the formatting that editors, shells and OpenSSL produce. */
final class PemCertificateReader {
    /** Matches the start of a PEM certificate. The trust settings that OpenSSL appends to a TRUSTED CERTIFICATE are ignored. */
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ((?:TRUSTED |X509 )?CERTIFICATE)-----");

    /** Matches whitespace, no-break spaces in UTF-8 or Latin-1, and escaped line breaks from JSON or an environment variable. */
    private static final Pattern NOT_BASE64 =
            Pattern.compile("\\s|\\xC2?\\xA0|\\xE2[\\x80\\x81][\\x80-\\xBF]|\\\\[rn]");

    private PemCertificateReader() {}

    /**
     * Returns all certificates in a file, of which there is at least one.
     *
     * @throws IllegalArgumentException naming the file and the problem, if it is unusable
     */
    static List<X509Certificate> read(Path file) {
        return read(new CredentialFile("TLS roots", file, "CA certificates in PEM"));
    }

    static List<X509Certificate> read(CredentialFile file) {
        String text = file.text();
        List<X509Certificate> roots = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        while (begin.find()) {
            int end = text.indexOf("-----END " + begin.group(1) + "-----", begin.end());
            if (end < 0) {
                throw file.invalid("ends within a certificate");
            }
            try {
                roots.add(certificate(text.substring(begin.end(), end)));
            } catch (CertificateException | IllegalArgumentException e) {
                throw file.invalid("is damaged in certificate " + (roots.size() + 1));
            }
        }
        if (roots.isEmpty()) {
            throw file.invalid(
                    text.contains("PRIVATE KEY-----") ? "contains a private key" : "contains no certificate");
        }
        return List.copyOf(roots);
    }

    /** Returns the body of a PEM block without whitespace and escaped line breaks. */
    static String base64(String body) {
        return NOT_BASE64.matcher(body).replaceAll("");
    }

    private static X509Certificate certificate(String body) throws CertificateException {
        byte[] encoded = Base64.getDecoder().decode(base64(body));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
    }
}
