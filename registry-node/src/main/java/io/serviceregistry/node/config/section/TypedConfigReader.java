package io.serviceregistry.node.config.section;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.serviceregistry.node.config.value.ByteSizeFormat;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.DurationFormat;
import io.serviceregistry.node.config.value.ListSplitter;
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

/** Typed access to the configuration values, after the file and the environment were merged. */
public final class TypedConfigReader {
    private static final Pattern QUOTE_OR_DRIVE = Pattern.compile("[\"']|[A-Za-z]:[\\\\/]");

    private final Map<String, JsonNode> values;
    private final Set<String> warnings = new LinkedHashSet<>();

    public TypedConfigReader(Map<String, JsonNode> values) {
        this.values = values;
    }

    public static ConfigException missing(String key) {
        return new ConfigException(key, key + " is missing: set it in the file or as " + ConfigKeys.envVariable(key));
    }

    /** Returns the value of a single-valued key, or its default. */
    public String text(String key) {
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

    /** Returns the values of a multi-valued key, or its default. Accepts a YAML list, or a string separated by commas or spaces. */
    public List<String> list(String key) {
        JsonNode value = values.getOrDefault(key, MissingNode.getInstance());
        if (!value.isContainerNode()) {
            return ListSplitter.split(text(key));
        }
        if (value.isObject() || items(value).anyMatch(JsonNode::isContainerNode)) {
            throw new ConfigException(key, value, "a list of single values, or a text with commas between them");
        }
        List<String> items = explicitValues(key).stream()
                .flatMap(item -> ListSplitter.splitItem(item).stream())
                .toList();
        return items.isEmpty() ? ListSplitter.split(ConfigKeys.DEFAULTS.getOrDefault(key, "")) : items;
    }

    /** Returns the scalars that are set explicitly for a key, ignoring its default. */
    public List<String> explicitValues(String key) {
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

    /** Records a configuration warning, which the node logs at startup. */
    void warn(String warning) {
        warnings.add(warning);
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    public Path directory(String key) {
        Path directory = path(key, "directory");
        if (directory.toAbsolutePath().toString().contains(",")) { // Ratis treats a comma as a path separator
            throw new ConfigException(
                    key, directory.toAbsolutePath().toString(), "a directory without a comma in its path");
        }
        return directory;
    }

    Optional<Path> findDirectory(String key) {
        return text(key).isEmpty() ? Optional.empty() : Optional.of(path(key, "directory"));
    }

    public Optional<Path> findFile(String key) {
        if (text(key).contains("-----BEGIN")) { // may be a private key, so it is not printed
            throw new ConfigException(key, key + " contains PEM data (expected: the path of a PEM file)");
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
            // A quoted or Windows path would resolve below the working directory. Accept it only if it exists, so that
            // a node that already has its data there still starts.
            if (QUOTE_OR_DRIVE.matcher(text).lookingAt() && !path.isAbsolute() && !Files.exists(path)) {
                throw new ConfigException(key, text, "the " + kind + " without quotes, and without a drive of Windows");
            }
            return path;
        } catch (InvalidPathException e) {
            // Non-ASCII file names are invalid if the JVM runs in a locale without UTF-8. No system property changes
            // that.
            throw new ConfigException(
                    key, text, "a valid path; for non-ASCII characters, start Java with LC_ALL=C.UTF-8");
        }
    }

    public Duration duration(String key) {
        return DurationFormat.parse(key, text(key));
    }

    public long size(String key) {
        return ByteSizeFormat.parse(key, text(key));
    }

    public boolean flag(String key) {
        return switch (text(key).toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> true;
            case "false", "no", "off", "0" -> false;
            default -> throw new ConfigException(key, text(key), "true or false");
        };
    }

    public int number(String key) {
        String text = text(key);
        String digits = text.replace("_", "");

        if (!digits.matches("[-+]?0*[0-9]{1,10}") || Math.abs(Long.parseLong(digits)) > Integer.MAX_VALUE) {
            throw new ConfigException(key, text, "a whole number");
        }
        return Integer.parseInt(digits);
    }

    /** Returns the enum constant that a key names, in any case. {@code rule} lists the choices for the error message. */
    public <E extends Enum<E>> E choice(String key, Class<E> type, String rule) {
        return Stream.of(type.getEnumConstants())
                .filter(choice -> choice.name().equalsIgnoreCase(text(key)))
                .findFirst()
                .orElseThrow(() -> new ConfigException(key, text(key), rule));
    }
}
