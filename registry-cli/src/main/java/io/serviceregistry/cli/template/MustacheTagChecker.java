package io.serviceregistry.cli.template;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds tags of consul-template, and tags with a missing brace, which Mustache would copy into the output as text. Other braces are left alone, since JSON, Lua and
 * nginx use them. The search ends where a template changes its delimiters.
 */
final class MustacheTagChecker {
    private static final Pattern TOKEN = Pattern.compile(
            "(?s)\\{\\{!.*?(?:}}|\\z)|(?<delimiters>\\{\\{=)|\\{\\{[^{}]*+}}"
                    + "|(?<open>\\{\\{?)[ \\t]*+(?<sigil>[#^/&]?)[ \\t]*+(?<name>[A-Za-z.-][\\w.-]*+)(?<rest>[^{}\\r\\n]*+)(?<close>}{0,2})");
    /** The start of a Go action, such as a comment, a variable, a keyword, or a function with a quoted argument. None is valid in Mustache. */
    private static final Pattern GO_ACTION =
            Pattern.compile("\\{\\{-?\\s*+(?:/\\*|\\$|(?:range|with|if|define|end)[\\s}]|\\w++\\s++\")");

    private static final int MAX_SHOWN = 40;

    private MustacheTagChecker() {}

    /** Describes the first broken tag, with its line. {@code isKnown} accepts the names that a template may use. */
    static Optional<String> findBroken(String text, Predicate<String> isKnown) {
        Matcher token = TOKEN.matcher(text);
        while (token.find() && token.group("delimiters") == null) {
            if (token.group("open") != null && isBroken(token, isKnown)) {
                String start = text.substring(token.start(), Math.min(token.end("name"), token.start() + MAX_SHOWN));
                return Optional.of("line " + lineOf(text, token) + ": the tag that starts with '" + start
                        + "' lacks a brace (expected: {{" + token.group("sigil") + token.group("name")
                        + "}}; for such text itself, change the delimiters with {{=<% %>=}})");
            }
        }
        return Optional.empty();
    }

    /** Describes the first tag that is written for consul-template, with its line. */
    static Optional<String> findGoSyntax(String text) {
        Matcher token = TOKEN.matcher(text);
        Matcher action = GO_ACTION.matcher(text);
        // The same tokens as for broken tags, so that comments and text after a change of the delimiters do not count.
        while (token.find() && token.group("delimiters") == null) {
            if (action.region(token.start(), token.end()).lookingAt()) {
                return Optional.of("line " + lineOf(text, token)
                        + " has the Go template syntax of consul-template (expected: Mustache);"
                        + " consul-template itself works with the registry");
            }
        }
        return Optional.empty();
    }

    private static int lineOf(String text, Matcher token) {
        return text.substring(0, token.start()).split("\\R", -1).length;
    }

    private static boolean isBroken(Matcher token, Predicate<String> isKnown) {
        boolean section = !token.group("sigil").isEmpty();
        boolean known = isKnown.test(token.group("name")) || token.group("name").startsWith("service");
        boolean nameOnly = token.group("rest").isBlank();
        if (token.group("open").length() == 2) {
            return section || known || (nameOnly && !token.group("close").isEmpty());
        }
        return token.group("close").length() == 2 && known && (section || nameOnly);
    }
}
