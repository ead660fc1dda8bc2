package io.serviceregistry.cli.definition;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reports values in a definition file that are valid but probably unintended. They stay in effect as written, so that upgrading the agent
 * deregisters nothing. A value that is almost certainly wrong is an error and fails {@code --validate}; any other causes a warning.
 * Messages never quote a value, because it may be a secret.
 */
public final class DefinitionLinter {
    private static final Set<String> STANDARD_TAGS = Set.of("", "str", "int", "float", "bool", "null");

    /** Regular expression for the variable syntax of shells, Compose, Kubernetes, Windows and template engines. */
    private static final String VARIABLE_FORMS =
            "\\$[A-Z_][A-Z0-9_]++\\b|\\$\\{[^{}]++}|\\$\\([^()]++\\)|%[A-Z_]{3,}+%|\\{\\{[^{}]++}}";

    private static final Pattern VARIABLE = Pattern.compile(VARIABLE_FORMS);
    private static final Pattern VARIABLE_AS_WORD = Pattern.compile("(?<!\\S)(?:" + VARIABLE_FORMS + ")(?!\\S)");
    private static final Pattern LOWER_CASE_VARIABLE = Pattern.compile("\\$[a-z]");
    private static final Pattern CRITICAL_EXIT = Pattern.compile("\\bexit +[2-9]");
    private static final String INVISIBLE = "\u00A0\u200B\u202F\uFEFF";
    private static final String NOT_EXPANDED =
            ": a variable, which is used as written (expected: the value itself; nothing is expanded)";

    private final List<String> errors = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    List<String> errors() {
        return errors;
    }

    /** Throws the first error, if there is one. */
    public void requireNoErrors() {
        if (!errors.isEmpty()) {
            String[] locationAndError = errors.get(0).split(": ", 2);
            throw new DefinitionException(locationAndError[0], locationAndError[1]);
        }
    }

    public void addAll(DefinitionLinter other) {
        errors.addAll(other.errors);
        warnings.addAll(other.warnings);
    }

    public List<String> warnings() {
        return warnings;
    }

    /**
     * Returns a warning for each health check whose command does not visibly exit with a critical code. Most programs fail with 1, but
     * plugins for Nagios mean a warning by it, so only {@code --validate} reports this.
     */
    public static List<String> exitCodeWarnings(InstanceDefinition instance) {
        return instance.checks().stream()
                .filter(CheckDefinition::decidesHealth)
                .filter(check -> check.kind() instanceof CheckKind.Command command
                        && command.arguments().stream().noneMatch(CRITICAL_EXIT.asPredicate()))
                .map(check -> instance.location() + ": check " + check.name()
                        + ": exit code 1 is a warning, and the instance still gets calls"
                        + " (if the command fails with 1, write it as one string that ends with || exit 2)")
                .toList();
    }

    /** Reports a non-standard YAML tag such as {@code !env}, which the agent does not interpret. */
    void checkTag(String location, String key, String tag) {
        if (!STANDARD_TAGS.contains(tag.replace("tag:yaml.org,2002:", ""))) {
            errors.add(location + ": " + key + ": the YAML tag !" + tag
                    + " has no effect (expected: the value itself; nothing is expanded)");
        }
    }

    /** Warns about a no-break or zero-width space in free text, which usually comes from copying a web page. */
    public void checkInvisible(YamlValue value) {
        value.text()
                .chars()
                .filter(unit -> INVISIBLE.indexOf(unit) >= 0)
                .findFirst()
                .ifPresent(unit -> warnings.add("%s: has the invisible character U+%04X, which is stored as written"
                        .formatted(at(value), unit)));
    }

    /** Lints a valid entry of {@code services}, or one of its health checks. */
    void checkEntry(YamlValue entry) {
        for (YamlValue value : entry.children()) {
            switch (value.key().toLowerCase(Locale.ROOT)) {
                case "id" -> checkId(value);
                case "check", "checks" -> value.list(Integer.MAX_VALUE).forEach(this::checkEntry);
                case "command" -> value.children().forEach(this::checkArgument); // a shell expands a string command
                case "tag", "endpoint" -> {
                    checkSingle(value);
                    checkText(value);
                }
                case "metadata" -> {
                    value.children().forEach(this::checkNull);
                    checkText(value);
                }
                default -> checkText(value);
            }
        }
    }

    /** Reports a variable in an instance id. It is not expanded, so every host would register the same id and only one would remain. */
    private void checkId(YamlValue id) {
        if (VARIABLE.matcher(id.text()).find()) {
            errors.add(at(id) + NOT_EXPANDED);
        } else if (LOWER_CASE_VARIABLE.matcher(id.text()).find()) {
            warnings.add(at(id) + NOT_EXPANDED);
        }
    }

    private void checkText(YamlValue value) {
        if (!value.isText()) {
            value.children().forEach(this::checkText);
        } else if (VARIABLE_AS_WORD.matcher(value.text()).find()) {
            errors.add(at(value) + NOT_EXPANDED);
        } else if (VARIABLE.matcher(value.text()).find()) {
            warnings.add(at(value) + NOT_EXPANDED);
        }
    }

    private void checkArgument(YamlValue argument) {
        String text = argument.rawText();
        if (text.equals("~") || text.startsWith("~/") || VARIABLE.matcher(text).matches()) {
            warnings.add(at(argument)
                    + ": no shell expands ~ or variables in a list (for a shell, write the command as one string)");
        }
    }

    /** Warns about a comma in a single tag or endpoint. The value is not split, because commas are valid in tags and URIs. */
    private void checkSingle(YamlValue value) {
        if (value.isText() && value.text().contains(",")) {
            warnings.add("%s: has a comma, and is read as one %s (for several, write %2$ss: [a, b])"
                    .formatted(at(value), value.key()));
        }
    }

    private void checkNull(YamlValue value) {
        if (value.isNull() && !value.rawText().isEmpty()) {
            warnings.add(at(value) + ": " + value.rawText()
                    + " is read as an empty string (use quotes for the literal text)");
        }
    }

    private static String at(YamlValue value) {
        return value.location() + ": " + value.key();
    }
}
