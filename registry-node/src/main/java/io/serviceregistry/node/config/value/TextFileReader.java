package io.serviceregistry.node.config.value;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a user-edited text file in UTF-8, or in UTF-16 with a byte order mark as written by Windows editors. */
public final class TextFileReader {
    /** Maximum file size. For comparison, a bundle of all public root certificates has about 256 KiB. */
    private static final int MAX_BYTES = 4 << 20;

    private TextFileReader() {}

    /**
     * Returns the text of a file.
     *
     * @throws ConfigException if the file is too large, or has another encoding; the message then names the first undecodable line
     */
    public static String read(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        }
        if (bytes.length > MAX_BYTES) {
            throw new ConfigException(
                    null, "is too large (expected: at most " + ByteSizeFormat.format(MAX_BYTES) + ')');
        }
        if (startsWith(bytes, 0xFF, 0xFE)) {
            return decode(bytes, 2, StandardCharsets.UTF_16LE);
        }
        if (startsWith(bytes, 0xFE, 0xFF)) {
            return decode(bytes, 2, StandardCharsets.UTF_16BE);
        }
        return decode(bytes, startsWith(bytes, 0xEF, 0xBB, 0xBF) ? 3 : 0, StandardCharsets.UTF_8);
    }

    private static boolean startsWith(byte[] bytes, int... bom) {
        for (int i = 0; i < bom.length; i++) {
            if (i >= bytes.length || (bytes[i] & 0xFF) != bom[i]) {
                return false;
            }
        }
        return true;
    }

    private static String decode(byte[] bytes, int offset, Charset charset) {
        CharBuffer text = CharBuffer.allocate(bytes.length); // never more characters than bytes
        boolean malformed = charset.newDecoder()
                .decode(ByteBuffer.wrap(bytes, offset, bytes.length - offset), text, true)
                .isError();
        String read = text.flip().toString();
        int nul = read.indexOf('\0'); // NUL characters indicate UTF-16 without a byte order mark
        if (malformed || nul >= 0) {
            int line = read.substring(0, malformed ? read.length() : nul).split("\\R", -1).length;
            throw new ConfigException(
                    null, "line " + line + " is not " + charset + " (expected: a file saved as UTF-8)");
        }
        return read;
    }
}
