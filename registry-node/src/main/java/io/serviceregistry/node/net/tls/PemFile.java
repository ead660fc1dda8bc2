package io.serviceregistry.node.net.tls;

import io.serviceregistry.internal.file.InvalidTextException;
import io.serviceregistry.internal.file.TextFileReader;
import io.serviceregistry.internal.tls.PemBlock;
import io.serviceregistry.node.config.section.TlsConfig;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A PEM file (RFC 7468) with certificates or private keys, in the formats that OpenSSL, cert-manager and Vault write. Text between the
 * blocks is ignored, and one file may contain both kinds.
 *
 * @param key the configuration key that names the file
 */
record PemFile(String key, Path path, String text) {
    static PemFile read(String key, Path path) throws InvalidTlsFileException {
        try {
            return new PemFile(key, path, TextFileReader.read(path));
        } catch (InvalidTextException e) {
            throw new InvalidTlsFileException(
                    key,
                    path,
                    "cannot be read: " + e.problem() + " (expected: PEM in UTF-8; DER and PKCS #12 are not supported)");
        } catch (NoSuchFileException e) {
            throw new InvalidTlsFileException(key, path, "does not exist");
        } catch (IOException e) {
            throw new InvalidTlsFileException(
                    key, path, "cannot be read (" + e.getClass().getSimpleName() + ": " + e.getMessage() + ')');
        }
    }

    /** Returns the certificates in file order. Throws if there is none. */
    List<X509Certificate> certificates() throws InvalidTlsFileException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (PemBlock block : blocks("CERTIFICATE")) {
            try {
                certificates.add(block.certificate());
            } catch (CertificateException | RuntimeException e) {
                throw unusable("has a malformed certificate at position " + (certificates.size() + 1));
            }
        }
        return certificates;
    }

    /** Returns the first private key in the file. Throws if it does not match the given public key. */
    PrivateKey privateKeyOf(PublicKey publicKey) throws InvalidTlsFileException {
        PemBlock block = blocks("PRIVATE KEY").get(0);
        if (block.isEncrypted()) {
            throw unusable("is encrypted (expected: a key without a password, in a file that only the node can read)");
        }
        try {
            return block.privateKeyOf(publicKey);
        } catch (GeneralSecurityException | RuntimeException e) {
            throw unusable("does not match the first certificate in " + TlsConfig.CERT
                    + " (expected: its RSA, EC or Ed25519 private key)");
        }
    }

    InvalidTlsFileException unusable(String problem) {
        return new InvalidTlsFileException(key, path, problem);
    }

    private List<PemBlock> blocks(String kind) throws InvalidTlsFileException {
        List<PemBlock> blocks;
        try {
            blocks = PemBlock.findAll(text, "[A-Z0-9 ]{0,30}" + kind);
        } catch (EOFException e) {
            throw unusable("is truncated: " + e.getMessage());
        }
        if (blocks.isEmpty()) {
            throw unusable(
                    "has no " + kind.toLowerCase(Locale.ROOT) + " (expected: a line -----BEGIN " + kind + "-----)");
        }
        return blocks;
    }

    /** Returns the configuration key and path, but not the contents, which may be secret. */
    @Override
    public String toString() {
        return key + ": " + path;
    }
}
