package io.serviceregistry.client.internal.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Reads certificates from PEM as editors, shells and OpenSSL leave it. */
final class RootsFile {
    private static final int MAX_BYTES = 4 << 20; // all public roots together have a quarter of a megabyte
    private static final String BEGIN = "-----BEGIN CERTIFICATE-----";
    private static final String END = "-----END CERTIFICATE-----";

    private RootsFile() {}

    /**
     * All certificates of a file; at least one.
     *
     * @throws IllegalArgumentException with the file's name and what is wrong
     */
    static List<X509Certificate> read(Path file) {
        String text = text(file);
        List<X509Certificate> roots = new ArrayList<>();
        for (int begin = text.indexOf(BEGIN); begin >= 0; begin = text.indexOf(BEGIN, begin + 1)) {
            int end = text.indexOf(END, begin + BEGIN.length());
            if (end < 0) {
                throw wrong(file, "ends within a certificate");
            }
            try {
                roots.add(certificate(text.substring(begin + BEGIN.length(), end)));
            } catch (CertificateException | IllegalArgumentException e) {
                throw wrong(file, "is damaged in certificate " + (roots.size() + 1));
            }
        }
        if (roots.isEmpty()) {
            throw wrong(file, text.contains("PRIVATE KEY-----") ? "holds a private key" : "holds no certificate");
        }
        return List.copyOf(roots);
    }

    private static X509Certificate certificate(String base64) throws CertificateException {
        byte[] encoded = Base64.getDecoder().decode(base64.replaceAll("\\s", ""));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
    }

    /** What counts in PEM is ASCII, and so is UTF-16 without its zeros: also where PowerShell has appended it to UTF-8. */
    private static String text(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw wrong(file, "has more than " + MAX_BYTES + " bytes");
            }
            return new String(bytes, StandardCharsets.ISO_8859_1).replace("\0", "");
        } catch (NoSuchFileException e) {
            throw wrong(file, "is not there");
        } catch (AccessDeniedException e) {
            throw wrong(file, "may not be read by this user");
        } catch (IOException e) {
            throw wrong(file, "cannot be read: " + e.getMessage());
        }
    }

    private static IllegalArgumentException wrong(Path file, String what) {
        return new IllegalArgumentException("TLS roots: " + file + ' ' + what + " (expected: CA certificates in PEM)");
    }
}
