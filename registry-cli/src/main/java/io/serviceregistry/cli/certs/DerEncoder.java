package io.serviceregistry.cli.certs;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Encodes the few ASN.1 types that a certificate needs in DER (X.690). Does not decode.
 *
 * <p>The JDK's only public way to create a certificate is {@code keytool}, which needs several processes per certificate and rejects host
 * names with underscores. Bouncy Castle would add ten megabytes to replace this small class.
 */
final class DerEncoder {
    private static final int FIRST_GENERALIZED_TIME_YEAR = 2050; // RFC 5280, section 4.1.2.5

    private DerEncoder() {}

    static byte[] sequence(byte[]... parts) {
        return value(0x30, parts);
    }

    static byte[] booleanTrue() {
        return value(0x01, new byte[] {-1});
    }

    static byte[] integer(BigInteger number) {
        return value(0x02, number.toByteArray());
    }

    static byte[] bits(byte[] bytes) {
        return value(0x03, new byte[] {0}, bytes);
    }

    /** Encodes a BIT STRING of up to eight named bits, most significant first. Trailing zero bits are marked as unused. */
    static byte[] flags(int bits) {
        return value(0x03, new byte[] {(byte) Integer.numberOfTrailingZeros(bits), (byte) bits});
    }

    static byte[] octets(byte[] bytes) {
        return value(0x04, bytes);
    }

    static byte[] objectId(int first, int second, int... rest) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(40 * first + second);
        for (int arc : rest) {
            for (int shift = 28; shift > 0; shift -= 7) {
                if ((arc >> shift) != 0) {
                    out.write(0x80 | (arc >> shift));
                }
            }
            out.write(arc & 0x7f);
        }
        return value(0x06, out.toByteArray());
    }

    static byte[] time(Instant instant) {
        OffsetDateTime utc = instant.atOffset(ZoneOffset.UTC);
        String text =
                DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).format(utc);
        return utc.getYear() < FIRST_GENERALIZED_TIME_YEAR
                ? value(0x17, ascii(text.substring(2)))
                : value(0x18, ascii(text));
    }

    /** Wraps an encoded value in an explicit context-specific tag. */
    static byte[] explicit(int field, byte[] value) {
        return value(0xa0 | field, value);
    }

    /** Encodes primitive content with an implicit context-specific tag. */
    static byte[] implicit(int field, byte[] content) {
        return value(0x80 | field, content);
    }

    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static byte[] value(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length < 0x80) {
            out.write(length);
        } else {
            int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            out.write(0x80 | lengthBytes);
            for (int i = lengthBytes - 1; i >= 0; i--) {
                out.write(length >> (i * Byte.SIZE));
            }
        }
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
