package io.serviceregistry.client.internal.tls;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Reads certificates from PEM as editors, shells and OpenSSL leave it. */
final class RootsFile {
    private static final String BEGIN = "-----BEGIN CERTIFICATE-----";
    private static final String END = "-----END CERTIFICATE-----";

    private RootsFile() {}

    /**
     * All certificates of a file; at least one.
     *
     * @throws IllegalArgumentException with the file's name and what is wrong
     */
    static List<X509Certificate> read(Path file) {
        return read(new AsciiFile("TLS roots", file, "CA certificates in PEM"));
    }

    static List<X509Certificate> read(AsciiFile file) {
        String text = file.text();
        List<X509Certificate> roots = new ArrayList<>();
        for (int begin = text.indexOf(BEGIN); begin >= 0; begin = text.indexOf(BEGIN, begin + 1)) {
            int end = text.indexOf(END, begin + BEGIN.length());
            if (end < 0) {
                throw file.wrong("ends within a certificate");
            }
            try {
                roots.add(certificate(text.substring(begin + BEGIN.length(), end)));
            } catch (CertificateException | IllegalArgumentException e) {
                throw file.wrong("is damaged in certificate " + (roots.size() + 1));
            }
        }
        if (roots.isEmpty()) {
            throw file.wrong(text.contains("PRIVATE KEY-----") ? "holds a private key" : "holds no certificate");
        }
        return List.copyOf(roots);
    }

    private static X509Certificate certificate(String base64) throws CertificateException {
        byte[] encoded = Base64.getDecoder().decode(base64.replaceAll("\\s", ""));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
    }
}
