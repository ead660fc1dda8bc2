package io.serviceregistry.internal.consul;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.function.Predicate;

/**
 * Compiles the regular expressions of one query or event filter. Uses RE2/J, which has Go's syntax and matches in linear time, so that no expression can
 * occupy a response thread by backtracking. Each match spends the budget of the {@link ConsulFilterContext}. Not thread-safe.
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

    /** A Unicode class, or a range beyond ASCII. Compiling one may copy a table of 5 KiB, or fold the case of 7,000 characters. */
    private static final Pattern LARGE_CLASS = Pattern.compile("\\\\[pP]|-\\\\?[^\\x00-\\x7F]");

    /** The number of instructions that a {@link #LARGE_CLASS} counts as. */
    private static final int LARGE_CLASS_INSTRUCTIONS = 20;

    /** Approximate heap size of an instruction, with the state of a matcher. */
    private static final int INSTRUCTION_BYTES = 256;

    /** The steps of the budget that compiling an instruction takes. */
    private static final int COMPILE_STEPS = 100;

    private final String field;
    private final ConsulFilterContext context;
    private int instructions;

    /** Creates a compiler whose errors name the given field. */
    public ConsulFilterRegexes(String field, ConsulFilterContext context) {
        this.field = field;
        this.context = context;
    }

    /** Returns the approximate heap size of the expressions that were compiled. */
    public long estimatedBytes() {
        return (long) instructions * INSTRUCTION_BYTES;
    }

    /** Returns the steps of a {@link ConsulFilterContext} that compiling the expressions took. */
    public long compileSteps() {
        return (long) instructions * COMPILE_STEPS;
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
        for (Matcher found = LARGE_CLASS.matcher(regex); found.find(); ) {
            instructions += LARGE_CLASS_INSTRUCTIONS;
        }
        if (instructions > MAX_INSTRUCTIONS) {
            throw tooLarge(regex);
        }
        try {
            Pattern pattern = Pattern.compile(regex);
            instructions += pattern.programSize();
            if (instructions > MAX_INSTRUCTIONS) {
                throw tooLarge(regex);
            }
            return text -> {
                context.spend((text.length() + 1L) * pattern.programSize());
                return pattern.matcher(text).find();
            };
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

    private RuntimeException tooLarge(String regex) {
        return invalid(
                regex, "at most " + MAX_LENGTH + " characters, and fewer or shorter repetitions and Unicode classes");
    }

    private RuntimeException invalid(String regex, String expected) {
        return context.invalid(field, regex, expected);
    }
}
