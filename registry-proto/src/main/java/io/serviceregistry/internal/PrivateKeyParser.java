package io.serviceregistry.internal;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.PKCS8EncodedKeySpec;

/** Parses the DER-encoded private key of a certificate. */
public final class PrivateKeyParser {
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};
    private static final int LONG_LENGTH = 0x80;

    private PrivateKeyParser() {}

    /**
     * Parses a PKCS #8 key, and checks with a test signature that it matches the public key. Otherwise a mismatch would only show as
     * failing handshakes.
     */
    public static PrivateKey parseMatching(byte[] pkcs8, PublicKey publicKey) throws GeneralSecurityException {
        PrivateKey key =
                KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        Signature signature = Signature.getInstance(
                switch (publicKey.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> "EdDSA";
                });
        signature.initSign(key);
        signature.update(publicKey.getEncoded());
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(publicKey.getEncoded());
        if (!signature.verify(signed)) {
            throw new SignatureException("the private key does not match the public key");
        }
        return key;
    }

    /**
     * Wraps an "RSA PRIVATE KEY" or "EC PRIVATE KEY" in PKCS #8, the only format that the JDK reads. PKCS #8 consists of a version, the
     * algorithm and the unchanged key (RFC 5208, 5). The algorithm is copied from the first element of the public key (RFC 5280, 4.1).
     */
    public static byte[] toPkcs8(byte[] bare, PublicKey publicKey) {
        ByteBuffer info = ByteBuffer.wrap(publicKey.getEncoded());
        readHeader(info);
        int begin = info.position();
        int length = readHeader(info);
        ByteArrayOutputStream fields = new ByteArrayOutputStream();
        fields.writeBytes(VERSION_0);
        fields.write(info.array(), begin, info.position() - begin + length);
        fields.writeBytes(element(OCTET_STRING, bare));
        return element(SEQUENCE, fields.toByteArray());
    }

    /** Reads the tag and length of a DER element, and returns the length of its contents. */
    private static int readHeader(ByteBuffer der) {
        der.get();
        int first = Byte.toUnsignedInt(der.get());
        int length = first < LONG_LENGTH ? first : 0;
        for (int i = LONG_LENGTH; i < first; i++) {
            length = length << 8 | Byte.toUnsignedInt(der.get());
        }
        return length;
    }

    /** Encodes a DER element. Supports lengths of up to two bytes, which is enough for any key. */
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
