package io.serviceregistry.cli.agent.definition;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.text.Redacted;
import io.serviceregistry.client.CheckStatus;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** A part of a document, as it is written. It is read as what the reader expects, or throws {@link DefinitionException} with its place. */
public final class Value {
    private static final int MAX_QUOTED = 80;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]+");
    private static final Pattern VISIBLE = Pattern.compile("[!-~]+");

    enum Shape {
        /** Null, or a key alone. As a text it is empty. */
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

    /** The text of {@link Shape#NOTHING} is its spelling, such as {@code ~}. */
    Value(String place, String key, Shape shape, String text, List<Value> parts) {
        this.place = place;
        this.key = key;
        this.shape = shape;
        this.text = text;
        this.parts = parts;
    }

    /** A text from outside any document, such as a part of a URL. */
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

    /** Stripped, for places where the author of a variable would believe it expanded. Quotes nothing: it may be a secret. */
    String literal() {
        if (text().contains("${")) {
            throw new DefinitionException(
                    place, key + ": a variable (expected: the value itself; nothing is expanded)");
        }
        return text().strip();
    }

    /** Any text. */
    public String text() {
        if (!isText()) {
            throw wrong("a single value");
        }
        if (!UTF_8.newEncoder().canEncode(text)) {
            throw wrong("text without half a surrogate pair");
        }
        return isNothing() ? "" : text;
    }

    /** Like {@link #text}, but a null keeps its spelling. */
    String typed() {
        return isNothing() ? text : text();
    }

    /** Returns the items of a list or the values of a mapping. */
    List<Value> parts() {
        return parts;
    }

    /** A name by the registry's rule. */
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

    /** A whole number within limits. */
    public int number(int min, int max) {
        String digits = text().strip();
        int number = digits.matches("[0-9]{1,9}") ? Integer.parseInt(digits) : -1;
        if (number < min || number > max) {
            throw wrong("a whole number from " + min + " to " + max);
        }
        return number;
    }

    /** A duration within limits. */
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

    /** The status of a check. */
    public CheckStatus status() {
        return switch (word()) {
            case "passing" -> CheckStatus.PASSING;
            case "warning" -> CheckStatus.WARNING;
            case "critical" -> CheckStatus.CRITICAL;
            default -> throw wrong("passing, warning or critical");
        };
    }

    /** Anything else counts as a list of one. */
    List<Value> list(int max) {
        return isList() ? atMost(max) : List.of(this);
    }

    List<Value> pairs(int max) {
        if (shape == Shape.TEXT) { // may be a header with a token, or a file that is no definition at all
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
