package io.serviceregistry.cli.definition;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.text.SecretRedactor;
import io.serviceregistry.client.CheckStatus;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A scalar, list or mapping of a YAML or JSON document, as written. Each accessor converts the value to the requested type, or throws a
 * {@link DefinitionException} with the value's location.
 */
public final class YamlValue {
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

    private final String location;
    private final String key;
    private final Shape shape;
    private final String text;
    private final List<YamlValue> children;

    /** Creates a value. For {@link Shape#NOTHING}, {@code text} is the spelling of the null, such as {@code ~}. */
    YamlValue(String location, String key, Shape shape, String text, List<YamlValue> children) {
        this.location = location;
        this.key = key;
        this.shape = shape;
        this.text = text;
        this.children = children;
    }

    /** Creates a scalar value that does not come from a document, such as a URL path segment. */
    public static YamlValue of(String location, String key, String text) {
        return new YamlValue(location, key, Shape.TEXT, text, List.of());
    }

    public static YamlValue ofList(String location, String key, List<YamlValue> items) {
        return new YamlValue(location, key, Shape.LIST, "", items);
    }

    /** Creates a mapping. Unlike in YAML and JSON, several of its values may have the same key. */
    public static YamlValue ofMapping(String location, String key, List<YamlValue> values) {
        return new YamlValue(location, key, Shape.PAIRS, "", values);
    }

    /** Returns this value at another place of its document. The items of a list have the key of the list. */
    YamlValue movedTo(String newLocation, String newKey) {
        List<YamlValue> parts = isList()
                ? children.stream()
                        .map(item -> item.movedTo(item.location, newKey))
                        .toList()
                : children;
        return new YamlValue(newLocation, newKey, shape, text, parts);
    }

    public String location() {
        return location;
    }

    public String key() {
        return key;
    }

    public boolean isList() {
        return shape == Shape.LIST;
    }

    public boolean isNull() {
        return shape == Shape.NOTHING;
    }

    public boolean isText() {
        return shape == Shape.TEXT || isNull();
    }

    /** Returns the trimmed text. Rejects a variable, which would not be expanded, without quoting the text, which may be a secret. */
    public String literal() {
        if (text().contains("${")) {
            throw new DefinitionException(
                    location, key + ": a variable (expected: the value itself; nothing is expanded)");
        }
        return text().strip();
    }

    /** Returns the text of a scalar, or the empty string for a null. */
    public String text() {
        if (!isText()) {
            throw invalid("a single value");
        }
        if (!UTF_8.newEncoder().canEncode(text)) {
            throw invalid("text without an unpaired surrogate");
        }
        return isNull() ? "" : text;
    }

    /** Like {@link #text}, but returns a null as it is spelled in the document. */
    String rawText() {
        return isNull() ? text : text();
    }

    /** Returns the items of a list or the values of a mapping. */
    public List<YamlValue> children() {
        return children;
    }

    /** Returns the value as a name that follows the registry's naming rules. */
    public String name(int maxLength) {
        return matching(NAME, maxLength, "A-Z a-z 0-9 . _ -");
    }

    String printableAscii(int maxLength) {
        return matching(VISIBLE, maxLength, "visible ASCII, without spaces");
    }

    private String matching(Pattern form, int maxLength, String characters) {
        String keyword = literal();
        if (keyword.length() > maxLength || !form.matcher(keyword).matches()) {
            throw invalid("1 to " + maxLength + " of " + characters);
        }
        return keyword;
    }

    /** Returns the value as an integer from {@code min} to {@code max}, inclusive. */
    public int number(int min, int max) {
        String digits = text().strip().replaceFirst("\\.0$", ""); // some generators write 8080.0; 8.000 is ambiguous
        int number = digits.matches("[0-9]{1,9}") ? Integer.parseInt(digits) : -1;
        if (number < min || number > max) {
            throw invalid("a whole number from " + min + " to " + max);
        }
        return number;
    }

    /** Returns the value as a duration from {@code min} to {@code max}, inclusive. */
    public Duration duration(Duration min, Duration max) {
        Duration duration;
        try {
            duration = HumanDuration.parse(text().strip());
        } catch (IllegalArgumentException e) {
            throw new DefinitionException(location, key + ": " + e.getMessage());
        }
        if (duration.compareTo(min) < 0 || duration.compareTo(max) > 0) {
            throw invalid(HumanDuration.format(min) + " to " + HumanDuration.format(max));
        }
        return duration;
    }

    String keyword() {
        return text().strip().toLowerCase(Locale.ROOT);
    }

    public boolean flag() {
        return switch (keyword()) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw invalid("true or false");
        };
    }

    /** Returns the value as a health check status: passing, warning or critical. */
    public CheckStatus status() {
        return switch (keyword()) {
            case "passing" -> CheckStatus.PASSING;
            case "warning" -> CheckStatus.WARNING;
            case "critical" -> CheckStatus.CRITICAL;
            default -> throw invalid("passing, warning or critical");
        };
    }

    /** Returns the items of a list. Any other value is treated as a list with one item. */
    public List<YamlValue> list(int max) {
        return isList() ? atMost(max) : List.of(this);
    }

    public List<YamlValue> pairs(int max) {
        if (shape == Shape.TEXT) { // do not quote the text: it may be a header with a token, or an unrelated file
            throw new DefinitionException(location, key + ": a single value (expected: keys and values)");
        }
        if (shape != Shape.PAIRS) {
            throw invalid("keys and values");
        }
        return atMost(max);
    }

    private List<YamlValue> atMost(int max) {
        if (children.size() > max) {
            throw new DefinitionException(
                    location, key + ": " + children.size() + " entries (expected: at most " + max + ')');
        }
        return children;
    }

    public DefinitionException invalid(String expected) {
        String found = switch (shape) {
            case NOTHING -> "nothing";
            case TEXT -> "'" + shortened(SecretRedactor.value(text)) + "'";
            case LIST -> "this list";
            case PAIRS -> "these keys";
        };
        return new DefinitionException(location, key + ": " + found + " (expected: " + expected + ')');
    }

    private static String shortened(String text) {
        return text.length() > MAX_QUOTED ? text.substring(0, MAX_QUOTED) + "..." : text;
    }
}
