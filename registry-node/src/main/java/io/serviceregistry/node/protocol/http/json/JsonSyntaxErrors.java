package io.serviceregistry.node.protocol.http.json;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.serviceregistry.node.config.value.MessageEscaper;
import java.util.regex.Pattern;

/** Describes the position and cause of a JSON syntax error in terms that do not depend on the parser. */
final class JsonSyntaxErrors {
    /** Matches a form-encoded body, as sent by {@code curl -d} or an HTML form: it starts with a name and an equals sign. */
    private static final Pattern FORM = Pattern.compile("\\s*[\\w.%+\\[\\]-]+=[^=].*", Pattern.DOTALL);

    private static final int MAX_WORD_LENGTH = 30;

    private JsonSyntaxErrors() {}

    /** Returns a short description of a parse error, starting with its line and column. */
    static String describe(String text, JsonParser parser, JsonProcessingException error) {
        if (FORM.matcher(text).matches()) {
            return "form data (name=value) instead of JSON";
        }
        JsonLocation reported = error.getLocation();
        JsonLocation location = reported == null ? parser.currentLocation() : reported;
        int offset = (int) Math.max(0, Math.min(text.length(), location.getCharOffset()));
        if (error instanceof JsonEOFException) {
            return at(text, offset) + "unexpected end of input: unclosed quote or bracket";
        }
        if (error instanceof StreamConstraintsException) {
            return at(text, offset) + "nested too deeply, or a number or name is too long";
        }
        if (error.getOriginalMessage().startsWith("Duplicate field")) {
            return at(text, offset) + "duplicate field name";
        }
        if (error.getOriginalMessage().contains("surrogate")) {
            return at(text, offset) + "half a surrogate pair in a field name";
        }
        int start = error.getOriginalMessage().contains(" token '") ? startOfWord(text, offset) : offset;
        return at(text, start) + describeToken(text, start);
    }

    /** Returns the error text for content that follows a complete JSON value. */
    static String trailingContent(String text, JsonParser parser) {
        int offset = (int) parser.currentTokenLocation().getCharOffset();
        return at(text, offset) + "unexpected content after the JSON value";
    }

    /** Returns the error text for a valid JSON number whose exponent overflows {@link java.math.BigDecimal}. */
    static String exponentOverflow(String text, JsonParser parser) {
        return at(text, (int) parser.currentTokenLocation().getCharOffset()) + "the exponent of a number is too large";
    }

    private static String at(String text, int offset) {
        long line = 1 + text.chars().limit(offset).filter(each -> each == '\n').count();
        int column = offset - text.lastIndexOf('\n', offset - 1);
        return "line " + line + ", column " + column + ": ";
    }

    /** Returns the start offset of a word. For an unrecognized token, the parser may report the end offset instead. */
    private static int startOfWord(String text, int offset) {
        int start = offset;
        while (start > 0 && isWordChar(text.charAt(start - 1))) {
            start--;
        }
        return start;
    }

    private static String describeToken(String text, int offset) {
        if (offset == text.length()) {
            return "a value is missing";
        }
        String before = text.substring(0, offset).stripTrailing();
        char first = text.charAt(offset);
        if (before.endsWith("\\")) {
            return "\\" + first + " is not a valid escape; write a backslash as \\\\";
        }
        if ((first == '}' || first == ']') && before.endsWith(",")) {
            return "trailing comma before " + first;
        }
        if (first == '"') {
            return "missing comma or colon before a quote";
        }
        if (before.endsWith("\"token\":")) {
            return "the token needs double quotes"; // not repeated, because it is a secret
        }
        int end = offset;
        while (end < text.length() && end - offset < MAX_WORD_LENGTH && isWordChar(text.charAt(end))) {
            end++;
        }
        String token =
                end > offset ? text.substring(offset, end) : text.substring(offset, text.offsetByCodePoints(offset, 1));
        return MessageEscaper.quote(token) + " is not valid JSON"
                + (end > offset || first == '\'' ? "; strings and names need double quotes" : " here");
    }

    private static boolean isWordChar(char character) {
        return Character.isLetterOrDigit(character) || "_.+-".indexOf(character) >= 0;
    }
}
