package io.serviceregistry.cli.text;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A pattern with the wildcards of .gitignore: {@code ?}, {@code [a-z]} and {@code *} within a name, and {@code **} across directories.
 * Matching takes time in proportion to the lengths of the pattern and the text, whereas the JDK's globs backtrack exponentially. Immutable.
 */
public final class Glob {
    private static final IntPredicate IN_NAME = character -> character != '/';

    /**
     * One element of the pattern.
     *
     * @param repeated true if it matches any number of characters
     * @param optionalSteps the number of steps, starting with this one, that may be skipped together
     */
    private record Step(IntPredicate accepts, boolean repeated, int optionalSteps) {}

    private final String pattern;
    private final List<Step> steps = new ArrayList<>();

    /** Parses a pattern, or throws {@link PatternSyntaxException}. */
    public Glob(String pattern) {
        this.pattern = pattern;
        int at = 0;
        while (at < pattern.length()) {
            at = addStep(at);
        }
    }

    /** Returns true if the pattern matches the whole text. */
    public boolean matches(String text) {
        BitSet reached = new BitSet();
        reached.set(0);
        skipOptional(reached);
        for (int character : text.codePoints().toArray()) {
            BitSet next = new BitSet();
            for (int i = reached.nextSetBit(0); i >= 0 && i < steps.size(); i = reached.nextSetBit(i + 1)) {
                if (steps.get(i).accepts().test(character)) {
                    next.set(steps.get(i).repeated() ? i : i + 1);
                }
            }
            skipOptional(next);
            reached = next;
        }
        return reached.get(steps.size());
    }

    private void skipOptional(BitSet reached) {
        for (int i = reached.nextSetBit(0); i >= 0 && i < steps.size(); i = reached.nextSetBit(i + 1)) {
            Step step = steps.get(i);
            reached.set(i + step.optionalSteps());
            if (step.repeated() || step.optionalSteps() > 0) {
                reached.set(i + 1);
            }
        }
    }

    /** Adds the element at an offset of the pattern, and returns the offset of the next one. */
    private int addStep(int at) {
        if (pattern.startsWith("**/", at)) {
            steps.add(new Step(character -> false, false, 3));
            steps.add(new Step(character -> true, true, 0));
            addSingle(character -> character == '/');
            return at + 3;
        }
        if (pattern.startsWith("**", at)) {
            steps.add(new Step(character -> true, true, 0));
            return at + 2;
        }
        switch (pattern.charAt(at)) {
            case '*' -> steps.add(new Step(IN_NAME, true, 0));
            case '?' -> addSingle(IN_NAME);
            case '[' -> {
                return addClass(at);
            }
            case '\\' -> {
                return addLiteral(at + 1);
            }
            default -> {
                return addLiteral(at);
            }
        }
        return at + 1;
    }

    private int addLiteral(int at) {
        if (at == pattern.length()) {
            throw new PatternSyntaxException("No character to escape", pattern, at);
        }
        int literal = pattern.codePointAt(at);
        addSingle(character -> character == literal);
        return at + Character.charCount(literal);
    }

    private int addClass(int at) {
        int end = pattern.indexOf(']', at);
        if (end < 0) {
            throw new PatternSyntaxException("Missing ']'", pattern, at);
        }
        String members = pattern.substring(at + 1, end)
                .replaceAll("[\\\\\\[&]", "\\\\$0")
                .replaceFirst("^!", "^");
        Pattern oneOf = Pattern.compile('[' + members + ']');
        addSingle(IN_NAME.and(
                character -> oneOf.matcher(Character.toString(character)).matches()));
        return end + 1;
    }

    private void addSingle(IntPredicate accepts) {
        steps.add(new Step(accepts, false, 0));
    }
}
