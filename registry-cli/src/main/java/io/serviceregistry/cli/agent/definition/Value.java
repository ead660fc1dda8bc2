package io.serviceregistry.cli.agent.definition;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.text.Redacted;
import io.serviceregistry.client.CheckStatus;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A scalar, list or mapping of a YAML or JSON document, as written. Each accessor converts the value to the requested type, or throws a
 * {@link DefinitionException} with the value's location.
 */
public final class Value {
    private static final int MAX_QUOTED = 80;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]+");
    private static final Pattern VISIBLE = Pattern.compile("[!-~]+");

    enum Shape {
        /** An explicit null, or a key without a value. Reads as the empty string. */
        NOTHING,
        TEXT,
        LIST,
        PAIRS
    }

    private final String place;
    private final String key;
    private final Shape shape;
    private final String text;
    private final List<Value> parts;

    /** Creates a value. For {@link Shape#NOTHING}, {@code text} is the spelling of the null, such as {@code ~}. */
    Value(String place, String key, Shape shape, String text, List<Value> parts) {
        this.place = place;
        this.key = key;
        this.shape = shape;
        this.text = text;
        this.parts = parts;
    }

    /** Creates a scalar value that does not come from a document, such as a URL path segment. */
    public static Value of(String place, String key, String text) {
        return new Value(place, key, Shape.TEXT, text, List.of());
    }

    String place() {
        return place;
    }

    String key() {
        return key;
    }

    boolean isList() {
        return shape == Shape.LIST;
    }

    boolean isNothing() {
        return shape == Shape.NOTHING;
    }

    boolean isText() {
        return shape == Shape.TEXT || isNothing();
    }

    /** Returns the trimmed text. Rejects a variable, which would not be expanded, without quoting the text, which may be a secret. */
    String literal() {
        if (text().contains("${")) {
            throw new DefinitionException(
                    place, key + ": a variable (expected: the value itself; nothing is expanded)");
        }
        return text().strip();
    }

    /** Returns the text of a scalar, or the empty string for a null. */
    public String text() {
        if (!isText()) {
            throw wrong("a single value");
        }
        if (!UTF_8.newEncoder().canEncode(text)) {
            throw wrong("text without an unpaired surrogate");
        }
        return isNothing() ? "" : text;
    }

    /** Like {@link #text}, but returns a null as it is spelled in the document. */
    String typed() {
        return isNothing() ? text : text();
    }

    /** Returns the items of a list or the values of a mapping. */
    List<Value> parts() {
        return parts;
    }

    /** Returns the value as a name that follows the registry's naming rules. */
    public String name(int maxLength) {
        return matching(NAME, maxLength, "A-Z a-z 0-9 . _ -");
    }

    String visible(int maxLength) {
        return matching(VISIBLE, maxLength, "visible ASCII, without spaces");
    }

    private String matching(Pattern form, int maxLength, String characters) {
        String word = literal();
        if (word.length() > maxLength || !form.matcher(word).matches()) {
            throw wrong("1 to " + maxLength + " of " + characters);
        }
        return word;
    }

    /** Returns the value as an integer from {@code min} to {@code max}, inclusive. */
    public int number(int min, int max) {
        String digits = text().strip();
        int number = digits.matches("[0-9]{1,9}") ? Integer.parseInt(digits) : -1;
        if (number < min || number > max) {
            throw wrong("a whole number from " + min + " to " + max);
        }
        return number;
    }

    /** Returns the value as a duration from {@code min} to {@code max}, inclusive. */
    public Duration duration(Duration min, Duration max) {
        Duration duration;
        try {
            duration = HumanDuration.parse(text().strip());
        } catch (IllegalArgumentException e) {
            throw new DefinitionException(place, key + ": " + e.getMessage());
        }
        if (duration.compareTo(min) < 0 || duration.compareTo(max) > 0) {
            throw wrong(HumanDuration.format(min) + " to " + HumanDuration.format(max));
        }
        return duration;
    }

    String word() {
        return text().strip().toLowerCase(Locale.ROOT);
    }

    boolean flag() {
        return switch (word()) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw wrong("true or false");
        };
    }

    /** Returns the value as a health check status: passing, warning or critical. */
    public CheckStatus status() {
        return switch (word()) {
            case "passing" -> CheckStatus.PASSING;
            case "warning" -> CheckStatus.WARNING;
            case "critical" -> CheckStatus.CRITICAL;
            default -> throw wrong("passing, warning or critical");
        };
    }

    /** Returns the items of a list. Any other value is treated as a list with one item. */
    List<Value> list(int max) {
        return isList() ? atMost(max) : List.of(this);
    }

    List<Value> pairs(int max) {
        if (shape == Shape.TEXT) { // do not quote the text: it may be a header with a token, or an unrelated file
            throw new DefinitionException(place, key + ": a single value (expected: keys and values)");
        }
        if (shape != Shape.PAIRS) {
            throw wrong("keys and values");
        }
        return atMost(max);
    }

    private List<Value> atMost(int max) {
        if (parts.size() > max) {
            throw new DefinitionException(
                    place, key + ": " + parts.size() + " entries (expected: at most " + max + ')');
        }
        return parts;
    }

    DefinitionException wrong(String expected) {
        String found = switch (shape) {
            case NOTHING -> "nothing";
            case TEXT -> "'" + shortened(Redacted.of(text)) + "'";
            case LIST -> "this list";
            case PAIRS -> "these keys";
        };
        return new DefinitionException(place, key + ": " + found + " (expected: " + expected + ')');
    }

    private static String shortened(String text) {
        return text.length() > MAX_QUOTED ? text.substring(0, MAX_QUOTED) + "..." : text;
    }
}
