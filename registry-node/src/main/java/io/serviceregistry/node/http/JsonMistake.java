package io.serviceregistry.node.http;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.serviceregistry.node.config.Quoted;
import java.util.regex.Pattern;

/** Describes the position and cause of a JSON syntax error in terms that do not depend on the parser. */
final class JsonMistake {
    /** Matches a form-encoded body, as sent by {@code curl -d} or an HTML form: it starts with a name and an equals sign. */
    private static final Pattern FORM = Pattern.compile("\\s*[\\w.%+\\[\\]-]+=[^=].*", Pattern.DOTALL);

    private static final int MAX_WORD = 30;

    private JsonMistake() {}

    /** Returns a short description of a parse error, starting with its line and column. */
    static String of(String text, JsonParser parser, JsonProcessingException mistake) {
        if (FORM.matcher(text).matches()) {
            return "form data (name=value) instead of JSON";
        }
        JsonLocation known = mistake.getLocation();
        JsonLocation location = known == null ? parser.currentLocation() : known;
        int place = (int) Math.max(0, Math.min(text.length(), location.getCharOffset()));
        if (mistake instanceof JsonEOFException) {
            return at(text, place) + "unexpected end of input: unclosed quote or bracket";
        }
        if (mistake instanceof StreamConstraintsException) {
            return at(text, place) + "nested too deeply, or a number or name is too long";
        }
        if (mistake.getOriginalMessage().startsWith("Duplicate field")) {
            return at(text, place) + "duplicate field name";
        }
        int start = mistake.getOriginalMessage().contains(" token '") ? startOfWord(text, place) : place;
        return at(text, start) + found(text, start);
    }

    /** Returns the error text for content that follows a complete JSON value. */
    static String more(String text, JsonParser parser) {
        int place = (int) parser.currentTokenLocation().getCharOffset();
        return at(text, place) + "unexpected content after the JSON value";
    }

    /** Returns the error text for a valid JSON number whose exponent overflows {@link java.math.BigDecimal}. */
    static String exponent(String text, JsonParser parser) {
        return at(text, (int) parser.currentTokenLocation().getCharOffset()) + "the exponent of a number is too large";
    }

    private static String at(String text, int place) {
        long line = 1
                + text.substring(0, place)
                        .chars()
                        .filter(character -> character == '\n')
                        .count();
        int column = place - text.lastIndexOf('\n', place - 1);
        return "line " + line + ", column " + column + ": ";
    }

    /** Returns the start offset of a word. For an unrecognized token, the parser may report the end offset instead. */
    private static int startOfWord(String text, int place) {
        int start = place;
        while (start > 0 && isOfWord(text.charAt(start - 1))) {
            start--;
        }
        return start;
    }

    private static String found(String text, int place) {
        if (place == text.length()) {
            return "a value is missing";
        }
        String before = text.substring(0, place).stripTrailing();
        char first = text.charAt(place);
        if (before.endsWith("\\")) {
            return "\\" + first + " is not a valid escape; write a backslash as \\\\";
        }
        if ((first == '}' || first == ']') && before.endsWith(",")) {
            return "trailing comma before " + first;
        }
        if (first == '"') {
            return "missing comma or colon before a quote";
        }
        int end = place;
        while (end < text.length() && end - place < MAX_WORD && isOfWord(text.charAt(end))) {
            end++;
        }
        String what =
                end > place ? text.substring(place, end) : text.substring(place, text.offsetByCodePoints(place, 1));
        return Quoted.of(what) + " is not valid JSON"
                + (end > place || first == '\'' ? "; strings and names need double quotes" : " here");
    }

    private static boolean isOfWord(char character) {
        return Character.isLetterOrDigit(character) || "_.+-".indexOf(character) >= 0;
    }
}
