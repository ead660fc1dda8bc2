package io.serviceregistry.cli.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads text files in the encodings that the node configuration accepts: UTF-8, or UTF-16 with a byte order mark. */
public final class UserTextFileReader {
    private static final int MAX_BYTES = 3 << 20; // the YAML parser's input limit

    private UserTextFileReader() {}

    /**
     * Returns the content of the file without its byte order mark.
     *
     * @throws IOException if the file is unreadable, too large, or in another encoding, in which case the message names the line
     */
    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in);
        }
    }

    /** Like {@link #read(Path)}, for the rest of a stream. */
    public static String read(InputStream in) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(MAX_BYTES + 1));
        if (bytes.limit() > MAX_BYTES) {
            throw new IOException("too large (expected: at most " + (MAX_BYTES >> 20) + " MiB)");
        }
        int bom = bytes.limit() < 2 ? 0 : bytes.getChar(0);
        Charset charset = bom == 0xFEFF || bom == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        CharBuffer decoded = CharBuffer.allocate(bytes.limit());
        boolean malformed = charset.newDecoder().decode(bytes, decoded, true).isError();
        String text = decoded.flip().toString();
        // NUL characters indicate UTF-16 without a byte order mark
        int errorIndex = malformed ? text.length() : text.indexOf('\0');
        if (errorIndex >= 0) {
            int line = text.substring(0, errorIndex).split("\\R", -1).length;
            throw new IOException("line " + line + " is not " + charset + " (expected: a file saved as UTF-8)");
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }
}
