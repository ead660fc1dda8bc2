package io.serviceregistry.node.protocol.consul.model;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.serviceregistry.node.config.value.MessageEscaper;
import java.util.function.Predicate;

/**
 * Compiles the regular expressions of one query or event filter. Uses RE2/J, which has Go's syntax and matches in linear time, so that no expression can
 * occupy a response thread by backtracking. Not thread-safe; the predicates are.
 */
public final class ConsulFilterRegexes {

    /** Maximum length of an expression, which also bounds its nesting. */
    private static final int MAX_LENGTH = 256;

    /** Maximum number of instructions of all expressions. The cost of matching one character grows with it. */
    private static final int MAX_INSTRUCTIONS = 1_000;

    /** A counted repetition. It can contain another one only if it follows a group, or a quotation that may be empty. */
    private static final Pattern REPETITION = Pattern.compile("([)E])?\\{(?:\\d+,)?(\\d{1,9}),?}");

    private static final Pattern IGNORE_CASE = Pattern.compile("\\(\\?[msU]*i");

    /**
     * The letters U+1C80 to U+1C88, and the escapes and ranges that may include them. RE2/J never finishes folding their case, because its
     * Unicode tables are older than those of the JDK: https://github.com/google/re2j/issues/168.
     */
    private static final Pattern UNFOLDABLE =
            Pattern.compile("(?s)[\\x{1C80}-\\x{1C88}]|\\\\x\\{|\\[.*-\\\\?[\\x{1C80}-\\x{10FFFF}]");

    private final String field;
    private int instructions;

    /** Creates a compiler whose errors name the given field. */
    public ConsulFilterRegexes(String field) {
        this.field = field;
    }

    /** Returns a predicate that is true if any part of a text matches. */
    public Predicate<String> compile(String regex) {
        if (regex.length() > MAX_LENGTH || maxCopies(regex) > MAX_INSTRUCTIONS) {
            throw tooLarge(regex);
        }
        if (IGNORE_CASE.matcher(regex).find() && UNFOLDABLE.matcher(regex).find()) {
            throw invalid(
                    regex, "with the flag i, no \\x{...}, no U+1C80 to U+1C88, and no range that ends above U+1C7F");
        }
        try {
            Pattern pattern = Pattern.compile(regex);
            instructions += pattern.programSize();
            if (instructions > MAX_INSTRUCTIONS) {
                throw tooLarge(regex);
            }
            return text -> pattern.matcher(text).find();
        } catch (PatternSyntaxException e) {
            throw invalid(regex, "a regular expression in RE2 syntax: " + e.getDescription());
        }
    }

    /** Returns an upper bound on how often compiling copies any part of the expression. RE2/J itself does not limit nested repetitions. */
    private static double maxCopies(String regex) {
        double ofGroups = 1;
        double ofCharacter = 1;
        for (Matcher found = REPETITION.matcher(regex); found.find(); ) {
            int count = Math.max(1, Integer.parseInt(found.group(2)));
            if (found.group(1) == null) {
                ofCharacter = Math.max(ofCharacter, count);
            } else {
                ofGroups *= count;
            }
        }
        return ofGroups * ofCharacter;
    }

    private ConsulApiException tooLarge(String regex) {
        return invalid(regex, "at most " + MAX_LENGTH + " characters, and fewer or shorter repetitions");
    }

    private ConsulApiException invalid(String regex, String expected) {
        return ConsulApiException.invalid(
                "Invalid " + field + " at " + MessageEscaper.quote(regex) + " (expected: " + expected + ')');
    }
}
