package io.serviceregistry.internal.tls;

import io.serviceregistry.internal.Certificates;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads certificates from PEM files, and tolerates the formatting that editors, shells and OpenSSL produce. */
public final class PemCertificateReader {
    /** Matches the start of a PEM certificate. The trust settings that OpenSSL appends to a TRUSTED CERTIFICATE are ignored. */
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ((?:TRUSTED |X509 )?CERTIFICATE)-----");

    private PemCertificateReader() {}

    /**
     * Returns all certificates in a file, of which there is at least one.
     *
     * @throws IllegalArgumentException naming the file and the problem, if it is unusable
     */
    public static List<X509Certificate> read(Path file) {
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
                String body = Certificates.base64(text.substring(begin.end(), end));
                roots.add(Certificates.parse(Base64.getDecoder().decode(body)));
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
}
