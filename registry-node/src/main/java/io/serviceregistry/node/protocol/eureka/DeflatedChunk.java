package io.serviceregistry.node.protocol.eureka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;

/**
 * A piece of text that is compressed independently and ends on a byte boundary, so that any sequence of chunks forms one deflate stream
 * (RFC 1951). A multi-member gzip file would be simpler, but Java's reader may stop after any member when it reads from a socket.
 */
final class DeflatedChunk {
    private static final byte[] GZIP_HEADER = {0x1F, (byte) 0x8B, 8, 0, 0, 0, 0, 0, 0, (byte) 0xFF};
    private static final byte[] EMPTY_LAST_BLOCK = {3, 0};

    // The CRC-32 polynomial. Polynomials in this class are bit-reversed: the highest bit is the coefficient of x^0.
    private static final int MODULUS = 0xEDB88320;
    private static final int ONE = 1 << 31;
    private static final int ONE_BYTE = ONE >>> Byte.SIZE;

    private final byte[] blocks;
    private final int uncompressedBytes;
    private final int crc;

    /**
     * The factor x^(8 * uncompressed length) for combining CRCs: the CRC of the preceding data times this, plus {@link #crc}, is the CRC of
     * the concatenation.
     */
    private final int shift;

    DeflatedChunk(String text) {
        byte[] uncompressed = text.getBytes(UTF_8);
        CRC32 sum = new CRC32();
        sum.update(uncompressed);
        this.blocks = deflate(uncompressed);
        this.uncompressedBytes = uncompressed.length;
        this.crc = (int) sum.getValue();
        this.shift = power(ONE_BYTE, uncompressed.length);
    }

    int bytes() {
        return blocks.length;
    }

    /** Concatenates the chunks into one gzip file (RFC 1952). */
    static byte[] gzip(List<DeflatedChunk> chunks) {
        int bytes = GZIP_HEADER.length
                + chunks.stream().mapToInt(DeflatedChunk::bytes).sum()
                + EMPTY_LAST_BLOCK.length
                + 2 * Integer.BYTES;
        ByteBuffer file =
                ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN).put(GZIP_HEADER);
        int crc = 0;
        int length = 0;
        for (DeflatedChunk text : chunks) {
            file.put(text.blocks);
            crc = multiply(crc, text.shift) ^ text.crc;
            length += text.uncompressedBytes;
        }
        file.put(EMPTY_LAST_BLOCK).putInt(crc).putInt(length);
        return file.array();
    }

    byte[] uncompressed() {
        byte[] uncompressed = new byte[uncompressedBytes];
        try (DataInputStream file =
                new DataInputStream(new GZIPInputStream(new ByteArrayInputStream(gzip(List.of(this)))))) {
            file.readFully(uncompressed);
            return uncompressed;
        } catch (IOException e) {
            throw new UncheckedIOException(e); // unreachable: the bytes are in memory
        }
    }

    private static byte[] deflate(byte[] uncompressed) {
        Deflater deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, true);
        try {
            deflater.setInput(uncompressed);
            ByteArrayOutputStream blocks = new ByteArrayOutputStream();
            byte[] part = new byte[4096];
            int length;
            do {
                length = deflater.deflate(part, 0, part.length, Deflater.SYNC_FLUSH);
                blocks.write(part, 0, length);
            } while (length == part.length);
            return blocks.toByteArray();
        } finally {
            deflater.end();
        }
    }

    private static int power(int base, int exponent) {
        return exponent == 0
                ? ONE
                : multiply(power(multiply(base, base), exponent / 2), exponent % 2 == 0 ? ONE : base);
    }

    private static int multiply(int a, int b) {
        int product = 0;
        int term = b;
        for (int bit = ONE; bit != 0; bit >>>= 1) {
            product ^= (a & bit) == 0 ? 0 : term;
            term = (term >>> 1) ^ ((term & 1) == 0 ? 0 : MODULUS);
        }
        return product;
    }
}
