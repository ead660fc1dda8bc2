package io.serviceregistry.client.internal.tls;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.PKCS8EncodedKeySpec;

/** Parses the private key of a certificate. The node has a copy of this class, because the modules share only schemas. */
final class ClientKeyParser {
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};
    private static final int LONG_LENGTH = 0x80;

    private ClientKeyParser() {}

    /** Parses a PKCS #8 key and checks with a test signature that it matches the public key. A mismatch would fail every handshake. */
    static PrivateKey parseMatching(byte[] pkcs8, PublicKey certified) throws GeneralSecurityException {
        PrivateKey key =
                KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        Signature signature = Signature.getInstance(
                switch (certified.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> "EdDSA";
                });
        signature.initSign(key);
        signature.update(certified.getEncoded());
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        signature.update(certified.getEncoded());
        if (!signature.verify(signed)) {
            throw new SignatureException("the private key does not match the public key");
        }
        return key;
    }

    /**
     * Wraps an "RSA PRIVATE KEY" or "EC PRIVATE KEY" in PKCS #8, the only format that the JDK reads: a version, the algorithm and the
     * unchanged key (RFC 5208, 5). The algorithm is copied from the first element of the public key (RFC 5280, 4.1).
     */
    static byte[] toPkcs8(byte[] bare, PublicKey certified) {
        ByteBuffer info = ByteBuffer.wrap(certified.getEncoded());
        readDerHeader(info);
        int start = info.position();
        int length = readDerHeader(info);
        ByteArrayOutputStream fields = new ByteArrayOutputStream();
        fields.writeBytes(VERSION_0);
        fields.write(info.array(), start, info.position() - start + length);
        fields.writeBytes(element(OCTET_STRING, bare));
        return element(SEQUENCE, fields.toByteArray());
    }

    /** Skips the tag and length of a DER element, and returns the length of its contents. */
    private static int readDerHeader(ByteBuffer der) {
        der.get();
        int first = Byte.toUnsignedInt(der.get());
        int length = first < LONG_LENGTH ? first : 0;
        for (int i = LONG_LENGTH; i < first; i++) {
            length = length << 8 | Byte.toUnsignedInt(der.get());
        }
        return length;
    }

    /** Encodes a DER element. Two length bytes are enough for any key. */
    private static byte[] element(int tag, byte[] contents) {
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        der.write(tag);
        if (contents.length > 0xFF) {
            der.write(LONG_LENGTH + 2);
            der.write(contents.length >> 8);
        } else if (contents.length >= LONG_LENGTH) {
            der.write(LONG_LENGTH + 1);
        }
        der.write(contents.length);
        der.writeBytes(contents);
        return der.toByteArray();
    }
}
