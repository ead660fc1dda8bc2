package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.node.config.value.MessageEscaper;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Matches a client's regular expression in Go's syntax against short texts, in bounded time.
 *
 * <p>Go's matching takes linear time, but Java's backtracks. The expression is therefore translated so that every step reads a character, even
 * one that matches the empty string, and a match gives up after a fixed number of reads.
 */
public final class GoRegex {
    private static final int MAX_LENGTH = 512;
    private static final int MAX_READS = 100_000;

    /** Reads one character without consuming it. It always succeeds, because the text is followed by a line feed. */
    private static final String READ = "(?=(?s:.))";

    private static final String ESCAPE = "\\\\(?:[pPx]\\{\\w++}|[pP]\\w|x\\p{XDigit}{2}|[AbBzdDsSwWafnrt\\p{Punct} ])";
    private static final String CLASS = "\\[\\^?+]?+(?:" + ESCAPE + "|(?!\\[:)[^]\\\\])*+]";
    private static final String REPEAT = "(?:[*+?]|\\{\\d{1,4}(?:,\\d{0,4})?})\\??";
    private static final Pattern TOKEN = Pattern.compile("(?<open>\\(\\?[ims-]*+[:)]|\\((?:\\?P?<\\w++>)?|\\|)|(?<atom>"
            + ESCAPE + '|' + CLASS + "|[^\\\\\\[*+?{])(?<repeat>" + REPEAT + ")?");

    /** Matches the parts of a character class that have a meaning only in Java, and escapes, which must be skipped. */
    private static final Pattern IN_CLASS = Pattern.compile("(\\\\.)|(?!^)[\\[&]");

    private GoRegex() {}

    /**
     * Returns a predicate that is true if the expression matches a part of a text, and false if it does not or the match gives up. {@code field}
     * names the expression in errors.
     */
    public static Predicate<String> compile(String field, String regex) {
        StringBuilder translated = new StringBuilder();
        Matcher token = TOKEN.matcher(regex);
        for (int at = 0; at < regex.length(); at = token.end()) {
            if (regex.length() > MAX_LENGTH || !token.region(at, regex.length()).lookingAt()) {
                throw invalid(field, regex);
            }
            translated.append(translate(token));
        }
        try {
            Pattern pattern = Pattern.compile(translated.toString());
            return text -> find(pattern, text);
        } catch (PatternSyntaxException e) {
            throw invalid(field, regex);
        }
    }

    private static String translate(Matcher token) {
        String atom = token.group("atom");
        if (atom == null) {
            return (token.group().endsWith(">") ? "(" : token.group()) + READ;
        }
        String repeat = Objects.requireNonNullElse(token.group("repeat"), "");
        if (atom.equals(")")) {
            return atom + repeat;
        }
        String escaped = IN_CLASS.matcher(atom).replaceAll(part -> part.group(1) == null ? "\\\\$0" : "$0");
        return "(?:" + READ + escaped + ')' + repeat;
    }

    private static boolean find(Pattern pattern, String text) {
        try {
            return pattern.matcher(new LimitedText(text + '\n'))
                    .region(0, text.length())
                    .useTransparentBounds(true)
                    .find();
        } catch (IllegalStateException | StackOverflowError tooExpensive) {
            return false;
        }
    }

    private static ConsulApiException invalid(String field, String regex) {
        return ConsulApiException.invalid(
                "Invalid " + field + ": " + MessageEscaper.quote(regex) + " (expected: a regular expression of at most "
                        + MAX_LENGTH + " characters, without \\Q or classes such as [:alpha:])");
    }

    /** A text that throws {@link IllegalStateException} once too many of its characters have been read. */
    private static final class LimitedText implements CharSequence {
        private final String text;
        private int reads;

        LimitedText(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++reads > MAX_READS) {
                throw new IllegalStateException("reads: " + reads + " (expected: <= " + MAX_READS + ')');
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
