package io.serviceregistry.node.protocol.http.json;

import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.node.api.error.FieldValidationException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the bytes of a JSON request body to text.
 *
 * <p>JSON is UTF-8 (RFC 8259), but editors and shells also save it in other encodings. UTF-16 is detected from the first two bytes, with or
 * without a byte-order mark, because JSON starts with an ASCII character. Any other charset must be declared in the content type.
 * Undecodable bytes are rejected, because a guess could store corrupted names.
 */
public final class JsonBodyDecoder {
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    /** ISO-8859-1 is decoded as windows-1252, as browsers and Windows do. The latter maps nearly every byte to a character. */
    private static final Charset LATIN_1 = StandardCharsets.ISO_8859_1;

    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");

    private JsonBodyDecoder() {}

    /** Returns the text of the body without a byte-order mark. */
    public static String decode(@Nullable MediaType type, byte[] body) {
        Charset charset = charset(type, body);
        ByteBuffer bytes = ByteBuffer.wrap(body);
        CharBuffer text = CharBuffer.allocate(body.length);
        boolean malformed = charset.newDecoder().decode(bytes, text, true).isError();
        text.flip();
        if (malformed) {
            long line = 1 + text.chars().filter(character -> character == '\n').count();
            throw FieldValidationException.describing(
                    "body",
                    "byte 0x%02X in line %d".formatted(bytes.get(bytes.position()), line),
                    "text in " + charset.name() + ", or in the charset that the content type names, such as"
                            + " application/json; charset=windows-1252");
        }
        boolean hasBom = text.hasRemaining() && text.charAt(0) == BYTE_ORDER_MARK;
        return text.subSequence(hasBom ? 1 : 0, text.length()).toString();
    }

    private static Charset charset(@Nullable MediaType type, byte[] body) {
        int start = body.length < 2 ? 0 : ((body[0] & 0xFF) << 8) | (body[1] & 0xFF);
        if (start == 0xFEFF || (start != 0 && start < 0x100)) {
            return StandardCharsets.UTF_16BE;
        }
        if (start == 0xFFFE || (start != 0 && (start & 0xFF) == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        boolean hasBom = start == 0xEFBB;
        Charset declared = type == null || hasBom ? StandardCharsets.UTF_8 : declaredCharset(type);
        return declared.equals(LATIN_1) ? WINDOWS_1252 : declared;
    }

    /** Returns the charset of the content type. Any UTF charset is treated as UTF-8, since UTF-16 would already have been detected. */
    private static Charset declaredCharset(MediaType type) {
        try {
            Charset declared = type.charset(StandardCharsets.UTF_8);
            return declared.name().startsWith("UTF-") ? StandardCharsets.UTF_8 : declared;
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new FieldValidationException(
                    "content-type", type.toString(), "one charset, which Java knows, or none");
        }
    }
}
