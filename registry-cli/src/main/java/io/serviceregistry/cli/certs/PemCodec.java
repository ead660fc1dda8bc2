package io.serviceregistry.cli.certs;

import io.serviceregistry.internal.file.InvalidTextException;
import io.serviceregistry.internal.file.TextFileReader;
import io.serviceregistry.internal.tls.PemBlock;
import java.io.EOFException;
import java.io.IOException;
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
            for (PemBlock block : blocks(file, CERTIFICATE)) {
                certificates.add(block.certificate());
            }
            return certificates;
        } catch (CertificateException | EOFException | IllegalArgumentException e) {
            throw new CertsException(file + " is damaged (expected: certificates in PEM)", e);
        }
    }

    static PrivateKey key(Path file) throws IOException {
        try {
            return KeyFactory.getInstance("EC")
                    .generatePrivate(
                            new PKCS8EncodedKeySpec(blocks(file, KEY).get(0).bytes()));
        } catch (GeneralSecurityException | EOFException | IllegalArgumentException e) {
            throw new CertsException(file + " is not a key created by 'certs init'", e);
        }
    }

    private static byte[] block(String label, byte[] der) {
        return DerEncoder.ascii(
                "-----BEGIN " + label + "-----\n" + LINES.encodeToString(der) + "\n-----END " + label + "-----\n");
    }

    /** Returns the PEM blocks with the given label. */
    private static List<PemBlock> blocks(Path file, String label) throws IOException {
        List<PemBlock> blocks;
        try {
            blocks = PemBlock.findAll(TextFileReader.read(file), label);
        } catch (InvalidTextException e) {
            throw new CertsException(file + ": " + e.getMessage(), e);
        }
        if (blocks.isEmpty()) {
            throw new IllegalArgumentException("no " + label);
        }
        return blocks;
    }
}
