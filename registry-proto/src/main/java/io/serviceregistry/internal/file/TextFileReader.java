package io.serviceregistry.internal.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the text files that users provide, such as configuration, tokens and certificates. They must be UTF-8. */
public final class TextFileReader {
    /** The YAML parser's input limit. For comparison, a bundle of all public root certificates has about 256 KiB. */
    private static final int MAX_BYTES = 3 << 20;

    private static final Pattern LINE_BREAK = Pattern.compile("\\R");

    private TextFileReader() {}

    /**
     * Returns the content of the file without its byte order mark.
     *
     * @throws InvalidTextException if the file is too large or not UTF-8
     */
    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in);
        }
    }

    /** Like {@link #read(Path)}, for the rest of a stream. */
    public static String read(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new InvalidTextException("too large", "at most " + (MAX_BYTES >> 20) + " MiB");
        }
        return decode(bytes);
    }

    /** Like {@link #read(Path)}, for content whose size the caller has limited. */
    public static String decode(byte[] bytes) throws InvalidTextException {
        ByteBuffer input = ByteBuffer.wrap(bytes);
        String text;
        try {
            text = UTF_8.newDecoder().decode(input).toString();
        } catch (CharacterCodingException e) {
            throw notUtf8(new String(bytes, 0, input.position(), UTF_8));
        }
        // UTF-16 without a byte order mark, as PowerShell appends it, can be valid UTF-8 with NUL characters.
        if (text.indexOf('\0') >= 0) {
            throw notUtf8(text);
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** Returns the error for the line of the first NUL character, or else for the line in which the decoded text ends. */
    private static InvalidTextException notUtf8(String decoded) {
        // Counts without splitting, because a request body may have half a million lines.
        Matcher lineBreak = LINE_BREAK.matcher(decoded.split("\0", 2)[0]);
        int line = 1;
        while (lineBreak.find()) {
            line++;
        }
        return new InvalidTextException(
                "line " + line + " is not UTF-8", "a file saved as UTF-8, not as UTF-16 or Latin-1");
    }
}
