package io.serviceregistry.node.http;

import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.node.service.InvalidFieldException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The text of a JSON body, in whichever encoding it says it has.
 *
 * <p>JSON is UTF-8 (RFC 8259), and editors and shells save it otherwise. UTF-16 is told by its first two bytes, with or without a byte-order
 * mark, as JSON begins with an ASCII character. Any other encoding is known only when the content type names it. What is left is refused: a
 * guess would store names that nobody gave.
 */
public final class BodyText {
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    /** What is called the first is the second, on the web and in Windows; it has a character for nearly every byte. */
    private static final Charset LATIN_1 = StandardCharsets.ISO_8859_1;

    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");

    private BodyText() {}

    /** The text, without a byte-order mark. */
    public static String of(@Nullable MediaType type, byte[] body) {
        Charset charset = charset(type, body);
        ByteBuffer bytes = ByteBuffer.wrap(body);
        CharBuffer text = CharBuffer.allocate(body.length);
        boolean wrong = charset.newDecoder().decode(bytes, text, true).isError();
        text.flip();
        if (wrong) {
            long line = 1 + text.chars().filter(character -> character == '\n').count();
            throw InvalidFieldException.noting(
                    "body",
                    "byte 0x%02X in line %d".formatted(bytes.get(bytes.position()), line),
                    "text in " + charset.name() + ", or in the charset that the content type names, such as"
                            + " application/json; charset=windows-1252");
        }
        boolean marked = text.hasRemaining() && text.charAt(0) == BYTE_ORDER_MARK;
        return text.subSequence(marked ? 1 : 0, text.length()).toString();
    }

    private static Charset charset(@Nullable MediaType type, byte[] body) {
        int start = body.length < 2 ? 0 : ((body[0] & 0xFF) << 8) | (body[1] & 0xFF);
        if (start == 0xFEFF || (start != 0 && start < 0x100)) {
            return StandardCharsets.UTF_16BE;
        }
        if (start == 0xFFFE || (start != 0 && (start & 0xFF) == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        boolean marked = start == 0xEFBB;
        Charset named = type == null || marked ? StandardCharsets.UTF_8 : named(type);
        return named.equals(LATIN_1) ? WINDOWS_1252 : named;
    }

    /** UTF-16 would have been seen. */
    private static Charset named(MediaType type) {
        try {
            Charset named = type.charset(StandardCharsets.UTF_8);
            return named.name().startsWith("UTF-") ? StandardCharsets.UTF_8 : named;
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new InvalidFieldException("content-type", type.toString(), "one charset, which Java knows, or none");
        }
    }
}
