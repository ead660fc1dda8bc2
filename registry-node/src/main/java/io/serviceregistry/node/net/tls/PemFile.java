package io.serviceregistry.node.net.tls;

import io.serviceregistry.internal.Certificates;
import io.serviceregistry.internal.PrivateKeyParser;
import io.serviceregistry.node.config.section.TlsConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A PEM file (RFC 7468) with certificates or private keys, in the formats that OpenSSL, cert-manager and Vault write. Text between the
 * blocks is ignored, and one file may contain both kinds.
 *
 * @param key the configuration key that names the file
 */
record PemFile(String key, Path path, String text) {
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");

    private static final int MAX_BYTES = 4 << 20; // all public root certificates together take 250 KB
    private static final int DER_SEQUENCE = 0x30;

    static PemFile read(String key, Path path) throws InvalidTlsFileException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new InvalidTlsFileException(key, path, "has more than " + MAX_BYTES + " bytes");
            }
            // PEM blocks are ASCII, and so is UTF-16 once its zero bytes are removed. The text between the blocks may
            // have any encoding.
            String text = new String(bytes, StandardCharsets.ISO_8859_1).replace("\0", "");
            if (bytes.length > 1 && bytes[0] == DER_SEQUENCE && bytes[1] < 0 && !text.contains("-----BEGIN")) {
                throw new InvalidTlsFileException(key, path, "is not a PEM file (DER and PKCS #12 are not supported)");
            }
            return new PemFile(key, path, text);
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
        for (Block block : blocks("CERTIFICATE")) {
            try {
                certificates.add(Certificates.parse(block.bytes()));
            } catch (CertificateException | RuntimeException e) {
                throw unusable("has a malformed certificate at position " + (certificates.size() + 1));
            }
        }
        return certificates;
    }

    /** Returns the first private key in the file. Throws if it does not match the given public key. */
    PrivateKey privateKeyOf(PublicKey publicKey) throws InvalidTlsFileException {
        Block block = blocks("PRIVATE KEY").get(0);
        if (block.label().startsWith("ENCRYPTED") || block.body().contains("Proc-Type:")) {
            throw unusable("is encrypted (expected: a key without a password, in a file that only the node can read)");
        }
        try {
            byte[] pkcs8 = block.label().equals("PRIVATE KEY")
                    ? block.bytes()
                    : PrivateKeyParser.toPkcs8(block.bytes(), publicKey);
            return PrivateKeyParser.parseMatching(pkcs8, publicKey);
        } catch (GeneralSecurityException | RuntimeException e) {
            throw unusable("does not match the first certificate in " + TlsConfig.CERT
                    + " (expected: its RSA, EC or Ed25519 private key)");
        }
    }

    InvalidTlsFileException unusable(String problem) {
        return new InvalidTlsFileException(key, path, problem);
    }

    private List<Block> blocks(String kind) throws InvalidTlsFileException {
        List<Block> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int end = 0;
        while (begin.find(end)) {
            String label = begin.group(1);
            end = text.indexOf("-----END " + label + "-----", begin.end());
            if (end < 0) {
                throw unusable("is truncated: a " + label + " block has no END line");
            }
            if (label.endsWith(kind)) {
                blocks.add(new Block(label, text.substring(begin.end(), end)));
            }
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

    private record Block(String label, String body) {
        byte[] bytes() {
            return Base64.getDecoder().decode(Certificates.base64(body));
        }
    }
}
