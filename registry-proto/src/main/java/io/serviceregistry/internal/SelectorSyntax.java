package io.serviceregistry.internal;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Parses instance selectors, for the node and for the Kubernetes bridge. Apply parses the selectors of weight overrides, so extending the
 * grammar requires a new feature level.
 *
 * <pre>
 * selector := [ term { "," term } ]
 * term     := [ "!" ] name                          a tag that must (not) be present
 *           | name ( "=" | "==" | "!=" ) value      metadata, or the zone
 *           | name ( "in" | "notin" ) "(" value { "," value } ")"
 * name     := "zone" | "metadata." key | key | tag
 * value    := word | quoted
 * word     := visible ASCII without , ( ) = ! "
 * quoted   := " any text, with \" and \\ "
 * </pre>
 *
 * <p>{@code zone} is the instance's zone; a metadata entry with that key is {@code metadata.zone}. Spaces between tokens are ignored.
 */
public final class SelectorSyntax {
    public static final int MAX_BYTES = 1_024;
    public static final int MAX_TERMS = 32;
    public static final int MAX_VALUES = 64;
    private static final String RULE =
            "terms such as version=2, zone in (a,b), !canary: at most 32 of them, 64 values in one, 1024"
                    + " bytes in all";

    private static final String METADATA = "metadata.";
    private static final String ZONE = "zone";

    /** The attribute of an instance that a term tests. */
    public enum Subject {
        TAG,
        ZONE,
        METADATA
    }

    /** One condition. The name is empty for the zone, and the values are empty for a tag. */
    public record Term(Subject subject, String name, SortedSet<String> values, boolean negated) {
        public boolean matches(Collection<String> tags, String zone, Map<String, String> metadata) {
            String value = subject == Subject.ZONE ? zone : metadata.get(name);
            return negated != (subject == Subject.TAG ? tags.contains(name) : value != null && values.contains(value));
        }
    }

    private final String text;
    private int next;

    private SelectorSyntax(String text) {
        this.text = text;
    }

    /**
     * Returns the terms, all of which an instance must match.
     *
     * @throws IllegalArgumentException if the text is invalid; the message describes the expected syntax
     */
    public static List<Term> parse(String text) {
        if (text.length() > MAX_BYTES || text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            throw new IllegalArgumentException(RULE);
        }
        return new SelectorSyntax(text).selector();
    }

    /** Returns the canonical text of a selector, which does not depend on the spacing, quoting or order of the parsed text. */
    public static String format(List<Term> terms) {
        return terms.stream()
                .map(SelectorSyntax::formatTerm)
                .sorted()
                .distinct()
                .collect(Collectors.joining(","));
    }

    private static String formatTerm(Term term) {
        if (term.subject() == Subject.TAG) {
            return (term.negated() ? "!" : "") + term.name();
        }
        boolean ambiguous =
                term.name().isEmpty() || term.name().equals(ZONE) || term.name().startsWith(METADATA);
        String name = term.subject() == Subject.ZONE ? ZONE : (ambiguous ? METADATA : "") + term.name();
        String values = term.values().stream().map(SelectorSyntax::formatValue).collect(Collectors.joining(","));
        return term.values().size() == 1
                ? name + (term.negated() ? "!=" : "=") + values
                : name + (term.negated() ? " notin (" : " in (") + values + ')';
    }

    private static String formatValue(String value) {
        return !value.isEmpty() && value.chars().allMatch(character -> isWord((char) character))
                ? value
                : '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private List<Term> selector() {
        skipSpaces();
        if (isAtEnd()) {
            return List.of();
        }
        List<Term> terms = new ArrayList<>();
        do {
            terms.add(term());
            if (terms.size() > MAX_TERMS) {
                throw syntaxError("at most " + MAX_TERMS + " terms");
            }
        } while (consume(","));
        if (!isAtEnd()) {
            throw syntaxError("a comma or the end");
        }
        return terms;
    }

    private Term term() {
        if (consume("!")) {
            return tag(word("the name of a tag"), true);
        }
        String name = word("a name");
        if (consume("!=")) {
            return values(name, one(value()), true);
        }
        if (consume("==") || consume("=")) {
            return values(name, one(value()), false);
        }
        int before = next;
        if (isWordNext()) {
            String operator = word("in or notin");
            if (operator.equals("in") || operator.equals("notin")) {
                return values(name, set(), operator.equals("notin"));
            }
            next = before;
            throw syntaxError("=, ==, !=, in, notin, a comma or the end");
        }
        return tag(name, false);
    }

    private static Term tag(String name, boolean negated) {
        return new Term(Subject.TAG, name, new TreeSet<>(), negated);
    }

    private static Term values(String name, SortedSet<String> values, boolean negated) {
        if (name.equals(ZONE)) {
            return new Term(Subject.ZONE, "", values, negated);
        }
        String key = name.startsWith(METADATA) ? name.substring(METADATA.length()) : name;
        return new Term(Subject.METADATA, key, values, negated);
    }

    private static SortedSet<String> one(String value) {
        SortedSet<String> values = new TreeSet<>();
        values.add(value);
        return values;
    }

    private SortedSet<String> set() {
        if (!consume("(")) {
            throw syntaxError("(");
        }
        SortedSet<String> values = new TreeSet<>();
        do {
            values.add(value());
            if (values.size() > MAX_VALUES) {
                throw syntaxError("at most " + MAX_VALUES + " values");
            }
        } while (consume(","));
        if (!consume(")")) {
            throw syntaxError("a comma or )");
        }
        return values;
    }

    private String value() {
        return text.startsWith("\"", next) ? quoted() : word("a value");
    }

    private String quoted() {
        StringBuilder value = new StringBuilder();
        int at = next + 1;
        while (at < text.length() && text.charAt(at) != '"') {
            if (text.charAt(at) == '\\') {
                at++;
                if (at == text.length() || (text.charAt(at) != '"' && text.charAt(at) != '\\')) {
                    next = at;
                    throw syntaxError("\\\" or \\\\");
                }
            }
            value.append(text.charAt(at));
            at++;
        }
        if (at == text.length()) {
            next = at;
            throw syntaxError("a closing \"");
        }
        next = at + 1;
        skipSpaces();
        return value.toString();
    }

    private String word(String expected) {
        int end = next;
        while (end < text.length() && isWord(text.charAt(end))) {
            end++;
        }
        if (end == next) {
            throw syntaxError(expected);
        }
        String word = text.substring(next, end);
        next = end;
        skipSpaces();
        return word;
    }

    private boolean isWordNext() {
        return !isAtEnd() && isWord(text.charAt(next));
    }

    private static boolean isWord(char character) {
        return character > ' ' && character < 0x7F && ",()=!\"".indexOf(character) < 0;
    }

    /** Consumes the given characters and returns true if they come next in the input. */
    private boolean consume(String characters) {
        if (!text.startsWith(characters, next)) {
            return false;
        }
        next += characters.length();
        skipSpaces();
        return true;
    }

    private void skipSpaces() {
        while (!isAtEnd() && text.charAt(next) == ' ') {
            next++;
        }
    }

    private boolean isAtEnd() {
        return next == text.length();
    }

    private IllegalArgumentException syntaxError(String expected) {
        return new IllegalArgumentException(RULE + "; at character " + (next + 1) + ": " + expected);
    }
}
