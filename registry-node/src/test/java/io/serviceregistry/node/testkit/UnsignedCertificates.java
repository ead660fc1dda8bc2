package io.serviceregistry.node.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.stream.Stream;

/**
 * Builds certificates with malformed names that certificate builders would reject. They are unsigned, so building one takes microseconds.
 */
public final class UnsignedCertificates {
    /** Tags of GeneralName in RFC 5280. */
    private static final int DNS_NAME = 0x82;

    private static final int URI_NAME = 0x86;
    private static final int IP_ADDRESS = 0x87;
    private static final int SEQUENCE = 0x30;
    private static final byte[] ED25519 = hex("300506032b6570");
    private static final byte[] DUMMY_NAME = hex("300c310a300806035504030c0178"); // CN=x
    private static final byte[] DUMMY_DATE = element(0x17, "260101000000Z".getBytes(UTF_8));

    private UnsignedCertificates() {}

    /** Returns the DER encoding of subject alternative names with one DNS name and one URI, neither of which is validated. */
    public static byte[] names(String host, String uri) {
        return element(SEQUENCE, element(DNS_NAME, host.getBytes(UTF_8)), element(URI_NAME, uri.getBytes(UTF_8)));
    }

    /**
     * Returns a certificate that names the URI and an IPv6 network with a non-contiguous mask. The JDK parses it, but throws the first time
     * that the names are read. The JDK caches certificates by their bytes, so each use within a JVM needs a different URI.
     */
    public static X509Certificate withUnprintableAddress(String uri) throws CertificateException {
        return with(
                element(SEQUENCE, element(IP_ADDRESS, hex("55".repeat(32))), element(URI_NAME, uri.getBytes(UTF_8))));
    }

    /** Returns a certificate whose subject alternative names are the given raw bytes. */
    public static X509Certificate with(byte[] names) throws CertificateException {
        byte[] body = element(
                SEQUENCE,
                hex("a003020102020101"), // version 3, serial number 1
                ED25519,
                DUMMY_NAME,
                element(SEQUENCE, DUMMY_DATE, DUMMY_DATE),
                DUMMY_NAME,
                element(SEQUENCE, ED25519, element(0x03, new byte[33])),
                element(0xA3, element(SEQUENCE, element(SEQUENCE, hex("0603551d11"), element(0x04, names)))));
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(
                        new ByteArrayInputStream(element(SEQUENCE, body, ED25519, element(0x03, new byte[65]))));
    }

    private static byte[] element(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        der.write(tag);
        if (length < 0x80) {
            der.write(length);
        } else {
            int bytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            der.write(0x80 + bytes);
            der.write(ByteBuffer.allocate(Integer.BYTES).putInt(length).array(), Integer.BYTES - bytes, bytes);
        }
        Stream.of(parts).forEach(der::writeBytes);
        return der.toByteArray();
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }
}
