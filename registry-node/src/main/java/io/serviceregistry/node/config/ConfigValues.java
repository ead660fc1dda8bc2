package io.serviceregistry.node.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The value of every key, from whichever source, and the types that it is read as. */
final class ConfigValues {
    private static final Pattern QUOTE_OR_DRIVE = Pattern.compile("[\"']|[A-Za-z]:[\\\\/]");

    private final Map<String, JsonNode> values;
    private final Set<String> warnings = new LinkedHashSet<>();

    ConfigValues(Map<String, JsonNode> values) {
        this.values = values;
    }

    static ConfigException missing(String key) {
        return new ConfigException(key, key + " is missing: set it in the file or as " + ConfigKeys.variable(key));
    }

    /** Returns the value of a key that takes a single one, or its default. */
    String text(String key) {
        JsonNode value = values.getOrDefault(key, MissingNode.getInstance());
        if (value.isContainerNode()) {
            throw new ConfigException(key, value, "a single value");
        }
        String text = value.asText().isBlank()
                ? ConfigKeys.DEFAULTS.get(key)
                : value.asText().strip();
        if (text == null || (text.isEmpty() && ConfigKeys.isRequired(key))) {
            throw missing(key);
        }
        return text;
    }

    /** Returns the values of a key that takes several, or its default: a YAML list, or a text with commas or spaces between them. */
    List<String> list(String key) {
        JsonNode value = values.getOrDefault(key, MissingNode.getInstance());
        if (!value.isContainerNode()) {
            return ListText.split(text(key));
        }
        if (value.isObject() || items(value).anyMatch(JsonNode::isContainerNode)) {
            throw new ConfigException(key, value, "a list of single values, or a text with commas between them");
        }
        List<String> items = typed(key).stream()
                .flatMap(item -> ListText.splitItem(item).stream())
                .toList();
        return items.isEmpty() ? ListText.split(ConfigKeys.DEFAULTS.getOrDefault(key, "")) : items;
    }

    /** Returns the scalars that are set for a key, without its default. */
    List<String> typed(String key) {
        JsonNode value = values.getOrDefault(key, MissingNode.getInstance());
        return items(value)
                .filter(JsonNode::isTextual)
                .map(item -> item.asText().strip())
                .filter(text -> !text.isEmpty())
                .toList();
    }

    private static Stream<JsonNode> items(JsonNode value) {
        return value.isArray() ? StreamSupport.stream(value.spliterator(), false) : Stream.of(value);
    }

    /** Records a warning for the log of the node. */
    void warn(String warning) {
        warnings.add(warning);
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    Path directory(String key) {
        Path directory = path(key, "directory");
        if (directory.toAbsolutePath().toString().contains(",")) { // between directories, to what keeps the log
            throw new ConfigException(
                    key, directory.toAbsolutePath().toString(), "a directory without a comma in its path");
        }
        return directory;
    }

    Optional<Path> findDirectory(String key) {
        return text(key).isEmpty() ? Optional.empty() : Optional.of(path(key, "directory"));
    }

    Optional<Path> findFile(String key) {
        if (text(key).contains("-----BEGIN")) { // it may be a secret, and is not shown
            throw new ConfigException(key, key + " has the text of a PEM file (expected: the name of the file)");
        }
        return text(key).isEmpty() ? Optional.empty() : Optional.of(path(key, "file"));
    }

    private Path path(String key, String kind) {
        String text = text(key);
        if (text.startsWith("~") || text.startsWith("$") || text.contains("${")) {
            throw new ConfigException(key, text, "the " + kind + " itself: no shell replaces ~ or a variable here");
        }
        try {
            Path path = Path.of(text);
            // It would be taken for a name below the working directory. A node that has its data there goes on.
            if (QUOTE_OR_DRIVE.matcher(text).lookingAt() && !path.isAbsolute() && !Files.exists(path)) {
                throw new ConfigException(key, text, "the " + kind + " without quotes, and without a drive of Windows");
            }
            return path;
        } catch (InvalidPathException e) {
            // With umlauts, when the JVM runs in a locale without UTF-8; no property of Java changes that.
            throw new ConfigException(
                    key, text, "a name that files can have; for umlauts start Java with LC_ALL=C.UTF-8");
        }
    }

    Duration duration(String key) {
        return DurationText.parse(key, text(key));
    }

    long size(String key) {
        return SizeText.parse(key, text(key));
    }

    boolean flag(String key) {
        return switch (text(key).toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> true;
            case "false", "no", "off", "0" -> false;
            default -> throw new ConfigException(key, text(key), "true or false");
        };
    }

    int number(String key) {
        String text = text(key);
        String digits = text.replace("_", "");
        // Nine digits always fit; every rule on a number ends far below.
        if (!digits.matches("[-+]?0*[0-9]{1,9}")) {
            throw new ConfigException(key, text, "a whole number");
        }
        return Integer.parseInt(digits);
    }
}
