package io.serviceregistry.node.config.value;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Typed access to the configuration values, after the file and the environment were merged. Collects the declared settings. */
public final class TypedConfigReader {
    /** Matches a variable reference of a shell, Compose, Kubernetes, Windows or a template engine. */
    public static final Pattern VARIABLE = Pattern.compile("\\$[{(A-Za-z_]|%[A-Z_]{3,}%|\\{\\{");

    private static final Pattern QUOTE_OR_DRIVE = Pattern.compile("[\"']|[A-Za-z]:[\\\\/]");
    private static final Pattern NUMBER = Pattern.compile("[-+]?0*[0-9]{1,10}");

    private final Map<String, JsonNode> values;
    private final List<SettingsSection> sections = new ArrayList<>();
    private final Map<String, Setting> settings = new LinkedHashMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    public TypedConfigReader(Map<String, JsonNode> values) {
        this.values = values;
    }

    public static ConfigException missing(String key) {
        return new ConfigException(key, key + " is missing: set it in the file or as " + ConfigKeys.envVariable(key));
    }

    /** Declares a section, with its heading and its introduction in the reference. The introduction may be empty. */
    public SettingsSection section(String name, String title, String introduction) {
        SettingsSection section = new SettingsSection(name, title, introduction, this);
        sections.add(section);
        return section;
    }

    Setting declare(Setting setting) {
        boolean inSection =
                setting.section().equals(sections.get(sections.size() - 1).name());
        if (!inSection || settings.put(setting.key(), setting) != null) {
            throw new IllegalStateException(setting.key() + " must be declared once, and in its own section");
        }
        return setting;
    }

    public List<SettingsSection> sections() {
        return List.copyOf(sections);
    }

    public List<Setting> settings() {
        return List.copyOf(settings.values());
    }

    boolean isSet(String key) {
        return values.containsKey(key);
    }

    public boolean isDefault(String key) {
        return text(key).equals(defaultOf(key));
    }

    private String defaultOf(String key) {
        Setting setting = settings.get(key);
        return setting == null ? "" : setting.defaultValue();
    }

    /** Returns the value of a single-valued key, or its default. */
    public String text(String key) {
        JsonNode value = values.getOrDefault(key, MissingNode.getInstance());
        if (value.isContainerNode()) {
            throw new ConfigException(key, value, "a single value");
        }
        String text = value.asText().isBlank() ? defaultOf(key) : value.asText().strip();
        Setting setting = settings.get(key);
        if (text.isEmpty() && (setting == null || setting.required())) {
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
        return items.isEmpty() ? ListSplitter.split(defaultOf(key)) : items;
    }

    /** Returns a reader for each entry in a list of mappings. Its keys are whole paths, such as {@code auth.jwt-issuers[0].name}. */
    public List<TypedConfigReader> mappings(String key) {
        JsonNode list = values.getOrDefault(key, MissingNode.getInstance());
        if (!list.isContainerNode() && list.asText().isBlank()) {
            return List.of();
        }
        if (!list.isArray() || !items(list).allMatch(JsonNode::isObject)) {
            throw new ConfigException(key, list, "a list of mappings, each starting with \"- name:\"");
        }
        List<TypedConfigReader> entries = new ArrayList<>();
        for (JsonNode entry : list) {
            String prefix = key + '[' + entries.size() + "].";
            Map<String, JsonNode> ofEntry = new LinkedHashMap<>();
            entry.properties().stream()
                    .filter(field -> !field.getValue().isNull())
                    .forEach(field -> ofEntry.put(prefix + field.getKey(), field.getValue()));
            entries.add(new TypedConfigReader(ofEntry));
        }
        return entries;
    }

    /** Returns the keys that have a value. */
    public List<String> explicitKeys() {
        return List.copyOf(values.keySet());
    }

    /** Throws if a key has a value, but has not been declared. */
    public void rejectUndeclared() {
        for (String key : values.keySet()) {
            if (!settings.containsKey(key)) {
                throw ConfigKeys.unknownKey(key, settings.keySet());
            }
        }
    }

    /** Returns the scalars that are set explicitly for a key, including those in a list of mappings, and ignoring its default. */
    public List<String> explicitValues(String key) {
        JsonNode value = values.get(key);
        if (value == null) {
            return List.of();
        }
        return items(value)
                .flatMap(item -> item.isObject() ? StreamSupport.stream(item.spliterator(), false) : Stream.of(item))
                .filter(JsonNode::isTextual)
                .map(item -> item.asText().strip())
                .filter(text -> !text.isEmpty())
                .toList();
    }

    private static Stream<JsonNode> items(JsonNode value) {
        return value.isArray() ? StreamSupport.stream(value.spliterator(), false) : Stream.of(value);
    }

    /** Records a configuration warning, which the node logs at startup. */
    public void warn(String warning) {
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

    public Optional<Path> findDirectory(String key) {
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
        if (text.startsWith("~")
                || text.startsWith("$")
                || VARIABLE.matcher(text).find()) {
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

        if (!NUMBER.matcher(digits).matches() || Math.abs(Long.parseLong(digits)) > Integer.MAX_VALUE) {
            throw new ConfigException(key, text, "a whole number");
        }
        return Integer.parseInt(digits);
    }
}
