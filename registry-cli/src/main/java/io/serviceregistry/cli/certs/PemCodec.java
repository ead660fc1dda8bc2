package io.serviceregistry.cli.certs;

import io.serviceregistry.internal.Certificates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/** Reads and writes certificates and private keys in PEM format (RFC 7468). */
final class PemCodec {
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String KEY = "PRIVATE KEY";
    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

    private PemCodec() {}

    static byte[] of(X509Certificate certificate) throws CertificateException {
        return block(CERTIFICATE, certificate.getEncoded());
    }

    static byte[] of(PrivateKey key) {
        return block(KEY, key.getEncoded());
    }

    /** Returns the certificates in a PEM file. Throws if there are none. */
    static List<X509Certificate> certificates(Path file) throws IOException {
        try {
            List<X509Certificate> certificates = new ArrayList<>();
            for (byte[] block : blocks(file, CERTIFICATE)) {
                certificates.add(Certificates.parse(block));
            }
            return certificates;
        } catch (CertificateException | IllegalArgumentException e) {
            throw new CertsException(file + " is damaged (expected: certificates in PEM)", e);
        }
    }

    static PrivateKey key(Path file) throws IOException {
        try {
            return KeyFactory.getInstance("EC")
                    .generatePrivate(new PKCS8EncodedKeySpec(blocks(file, KEY).get(0)));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new CertsException(file + " is not a key created by 'certs init'", e);
        }
    }

    private static byte[] block(String label, byte[] der) {
        return DerEncoder.ascii(
                "-----BEGIN " + label + "-----\n" + LINES.encodeToString(der) + "\n-----END " + label + "-----\n");
    }

    /** Returns the decoded PEM blocks with the given label. Drops NUL bytes, so that UTF-16 files can be read as ASCII. */
    private static List<byte[]> blocks(Path file, String label) throws IOException {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1).replace("\0", "");
        List<byte[]> blocks = Pattern.compile("-----BEGIN " + label + "-----([^-]*)-----END")
                .matcher(text)
                .results()
                .map(block -> Base64.getMimeDecoder().decode(block.group(1)))
                .toList();
        if (blocks.isEmpty()) {
            throw new IllegalArgumentException("no " + label);
        }
        return blocks;
    }
}
