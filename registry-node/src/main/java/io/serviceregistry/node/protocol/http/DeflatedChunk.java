package io.serviceregistry.node.protocol.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;

/**
 * A piece of text that is compressed independently and ends on a byte boundary, so that any sequence of chunks forms one deflate stream
 * (RFC 1951). A multi-member gzip file would be simpler, but Java's reader may stop after any member when it reads from a socket.
 */
public final class DeflatedChunk {
    private static final byte[] GZIP_HEADER = {0x1F, (byte) 0x8B, 8, 0, 0, 0, 0, 0, 0, (byte) 0xFF};
    private static final byte[] EMPTY_LAST_BLOCK = {3, 0};
    private static final int MAX_STORED_BYTES = 0xFFFF;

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

    /** Compresses text that is cached for long, and so uses the default level. */
    public DeflatedChunk(String text) {
        this(List.of(text.getBytes(UTF_8)), Deflater.DEFAULT_COMPRESSION);
    }

    private DeflatedChunk(List<byte[]> parts, int level) {
        this(parts, deflate(parts, level));
    }

    private DeflatedChunk(List<byte[]> parts, byte[] blocks) {
        CRC32 sum = new CRC32();
        parts.forEach(sum::update);
        this.blocks = blocks;
        this.uncompressedBytes = parts.stream().mapToInt(part -> part.length).sum();
        this.crc = (int) sum.getValue();
        this.shift = power(ONE_BYTE, uncompressedBytes);
    }

    /** Compresses the concatenation of the parts, at a level from 1 (fastest) to 9. */
    public static DeflatedChunk of(List<byte[]> parts, int level) {
        return new DeflatedChunk(parts, level);
    }

    /** Wraps less than 64 KiB without compressing them, which needs no compressor. */
    static DeflatedChunk stored(byte[] bytes) {
        if (bytes.length > MAX_STORED_BYTES) {
            throw new IllegalArgumentException("bytes: " + bytes.length + " (expected: <= " + MAX_STORED_BYTES + ')');
        }
        ByteBuffer block = ByteBuffer.allocate(1 + 2 * Short.BYTES + bytes.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) 0)
                .putShort((short) bytes.length)
                .putShort((short) ~bytes.length)
                .put(bytes);
        return new DeflatedChunk(List.of(bytes), block.array());
    }

    public int bytes() {
        return blocks.length;
    }

    /** Concatenates the chunks into one gzip file (RFC 1952). */
    public static byte[] gzip(List<DeflatedChunk> chunks) {
        List<byte[]> parts = gzipParts(chunks);
        ByteBuffer file =
                ByteBuffer.allocate(parts.stream().mapToInt(part -> part.length).sum());
        parts.forEach(file::put);
        return file.array();
    }

    /** Returns the parts of the {@linkplain #gzip gzip file} without copying them. The caller must not modify them. */
    static List<byte[]> gzipParts(List<DeflatedChunk> chunks) {
        List<byte[]> parts = new ArrayList<>(chunks.size() + 2);
        parts.add(GZIP_HEADER);
        int crc = 0;
        int length = 0;
        for (DeflatedChunk text : chunks) {
            parts.add(text.blocks);
            crc = multiply(crc, text.shift) ^ text.crc;
            length += text.uncompressedBytes;
        }
        parts.add(ByteBuffer.allocate(EMPTY_LAST_BLOCK.length + 2 * Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(EMPTY_LAST_BLOCK)
                .putInt(crc)
                .putInt(length)
                .array());
        return parts;
    }

    public byte[] uncompressed() {
        byte[] uncompressed = new byte[uncompressedBytes];
        try (DataInputStream file =
                new DataInputStream(new GZIPInputStream(new ByteArrayInputStream(gzip(List.of(this)))))) {
            file.readFully(uncompressed);
            return uncompressed;
        } catch (IOException e) {
            throw new UncheckedIOException(e); // unreachable: the bytes are in memory
        }
    }

    private static byte[] deflate(List<byte[]> parts, int level) {
        Deflater deflater = new Deflater(level, true);
        try {
            ByteArrayOutputStream blocks = new ByteArrayOutputStream();
            byte[] buffer = new byte[4096];
            for (byte[] part : parts) {
                deflater.setInput(part);
                while (!deflater.needsInput()) {
                    blocks.write(buffer, 0, deflater.deflate(buffer));
                }
            }
            int length;
            do {
                length = deflater.deflate(buffer, 0, buffer.length, Deflater.SYNC_FLUSH);
                blocks.write(buffer, 0, length);
            } while (length == buffer.length);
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
