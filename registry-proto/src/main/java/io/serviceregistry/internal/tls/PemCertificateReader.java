package io.serviceregistry.internal.tls;

import java.io.EOFException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** Reads certificates from PEM files, and tolerates the formatting that editors, shells and OpenSSL produce. */
public final class PemCertificateReader {
    /** Matches the label of a certificate. The trust settings that OpenSSL appends to a TRUSTED CERTIFICATE are ignored. */
    private static final String LABELS = "(?:TRUSTED |X509 )?CERTIFICATE";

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
        try {
            for (PemBlock block : PemBlock.findAll(text, LABELS)) {
                roots.add(block.certificate());
            }
        } catch (EOFException e) {
            throw file.invalid("ends within a certificate");
        } catch (CertificateException | IllegalArgumentException e) {
            throw file.invalid("is damaged in certificate " + (roots.size() + 1));
        }
        if (roots.isEmpty()) {
            throw file.invalid(
                    text.contains("PRIVATE KEY-----") ? "contains a private key" : "contains no certificate");
        }
        return List.copyOf(roots);
    }
}
