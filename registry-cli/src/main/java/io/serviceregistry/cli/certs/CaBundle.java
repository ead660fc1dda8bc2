package io.serviceregistry.cli.certs;

import io.serviceregistry.internal.Certificates;
import io.serviceregistry.internal.file.InvalidTextException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/**
 * CA certificates that are passed to another cluster.
 *
 * @param certificates the DER encoding of each certificate, in Base64
 */
public record CaBundle(List<String> certificates) {
    public static final CaBundle EMPTY = new CaBundle(List.of());

    /** Throws {@link IllegalArgumentException} if a text is not a certificate. */
    public CaBundle {
        certificates = certificates.stream().map(Certificates::base64).toList();
        certificates.forEach(CaBundle::toPem);
    }

    /**
     * Reads the certificates of a PEM file, and skips everything else, such as a private key.
     *
     * @throws IllegalArgumentException if the file is unreadable or has no certificate
     */
    public static CaBundle read(Path file) {
        try {
            List<String> encoded = new ArrayList<>();
            for (X509Certificate certificate : PemCodec.certificates(file)) {
                encoded.add(Base64.getEncoder().encodeToString(certificate.getEncoded()));
            }
            return new CaBundle(encoded);
        } catch (IOException | CertificateException | CertsException e) {
            String cause = e.getCause() instanceof InvalidTextException text ? ": " + text.problem() : "";
            throw new IllegalArgumentException(file + " is not a readable file with CA certificates in PEM" + cause, e);
        }
    }

    /** Returns the certificates in PEM format, or an empty string if there are none. */
    public String pem() {
        return certificates.stream().map(CaBundle::toPem).collect(Collectors.joining());
    }

    private static String toPem(String base64) {
        try {
            return new String(
                    PemCodec.of(Certificates.parse(Base64.getDecoder().decode(base64))), StandardCharsets.US_ASCII);
        } catch (CertificateException | IllegalArgumentException e) {
            throw new IllegalArgumentException("a CA certificate is damaged", e);
        }
    }
}
