package io.serviceregistry.cli.agent.definition;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Collects the values of a file that are valid but probably not what their author meant. They stay in force as written, so that an upgrade
 * of the agent deregisters nothing. A value that is almost certainly wrong counts as a mistake and fails {@code --validate}; any other
 * gets a warning. No message quotes a value, which may be a secret.
 */
final class Doubts {
    private static final Set<String> STANDARD_TAGS = Set.of("", "str", "int", "float", "bool", "null");

    /** A variable of a shell, Compose, Kubernetes, Windows or a template engine. */
    private static final String VARIABLE_FORMS =
            "\\$[A-Z_][A-Z0-9_]++\\b|\\$\\{[^{}]++}|\\$\\([^()]++\\)|%[A-Z_]{3,}+%|\\{\\{[^{}]++}}";

    private static final Pattern VARIABLE = Pattern.compile(VARIABLE_FORMS);
    private static final Pattern VARIABLE_AS_WORD = Pattern.compile("(?<!\\S)(?:" + VARIABLE_FORMS + ")(?!\\S)");
    private static final Pattern LOWER_CASE_VARIABLE = Pattern.compile("\\$[a-z]");
    private static final String NOT_EXPANDED =
            ": a variable, which is used as written (expected: the value itself; nothing is expanded)";

    private final List<String> mistakes = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    List<String> mistakes() {
        return mistakes;
    }

    List<String> warnings() {
        return warnings;
    }

    /** A tag such as {@code !env} means something only to the tool that defines it. */
    void checkTag(String place, String key, String tag) {
        if (!STANDARD_TAGS.contains(tag.replace("tag:yaml.org,2002:", ""))) {
            mistakes.add(place + ": " + key + ": the YAML tag !" + tag
                    + " has no effect (expected: the value itself; nothing is expanded)");
        }
    }

    /** Checks a valid entry of {@code services}, or one of its checks. */
    void checkEntry(Value entry) {
        for (Value value : entry.parts()) {
            switch (value.key().toLowerCase(Locale.ROOT)) {
                case "id" -> checkId(value);
                case "check", "checks" -> value.list(Integer.MAX_VALUE).forEach(this::checkEntry);
                case "command" -> value.parts().forEach(this::checkArgument); // a text is expanded by the shell
                case "tag", "endpoint" -> {
                    checkSingle(value);
                    checkText(value);
                }
                case "metadata" -> {
                    value.parts().forEach(this::checkNull);
                    checkText(value);
                }
                default -> checkText(value);
            }
        }
    }

    /** Every host would register the same id, and only one of them would stay. */
    private void checkId(Value id) {
        if (VARIABLE.matcher(id.text()).find()) {
            mistakes.add(at(id) + NOT_EXPANDED);
        } else if (LOWER_CASE_VARIABLE.matcher(id.text()).find()) {
            warnings.add(at(id) + NOT_EXPANDED);
        }
    }

    private void checkText(Value value) {
        if (!value.isText()) {
            value.parts().forEach(this::checkText);
        } else if (VARIABLE_AS_WORD.matcher(value.text()).find()) {
            mistakes.add(at(value) + NOT_EXPANDED);
        } else if (VARIABLE.matcher(value.text()).find()) {
            warnings.add(at(value) + NOT_EXPANDED);
        }
    }

    private void checkArgument(Value argument) {
        String text = argument.typed();
        if (text.equals("~") || text.startsWith("~/") || VARIABLE.matcher(text).matches()) {
            warnings.add(at(argument)
                    + ": no shell expands ~ or variables in a list (for a shell, write the command as one text)");
        }
    }

    /** A comma is valid in a tag and in a URI, so the text is not split. */
    private void checkSingle(Value value) {
        if (value.isText() && value.text().contains(",")) {
            warnings.add("%s: has a comma, and is read as one %s (for several, write %2$ss: [a, b])"
                    .formatted(at(value), value.key()));
        }
    }

    private void checkNull(Value value) {
        if (value.isNothing() && !value.typed().isEmpty()) {
            warnings.add(
                    at(value) + ": " + value.typed() + " is read as an empty text (for the text itself, use quotes)");
        }
    }

    private static String at(Value value) {
        return value.place() + ": " + value.key();
    }
}
