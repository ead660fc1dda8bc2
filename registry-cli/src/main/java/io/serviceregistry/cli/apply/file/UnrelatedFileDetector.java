package io.serviceregistry.cli.apply.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.serviceregistry.cli.definition.DefinitionFileFilter;
import io.serviceregistry.cli.definition.YamlValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Recognizes the files of other tools in the directory of a set.
 *
 * <p>Ignoring a resource file would prune its resources. So a file is never unrelated merely because it is invalid: it needs a name or a
 * top-level key of another tool, and must contain nothing that resembles resources.
 */
final class UnrelatedFileDetector {

    private static final Pattern OTHER_NAME = Pattern.compile(
            "(?i)(gnu)?(make|docker|container|jenkins|just|vagrant|gem|rake|proc|pip|brew|tilt|earth)file(\\..*)?"
                    + "|(code)?owners|licen[cs]e([-.].*)?|copying|notice|authors|maintainers|contribut(ors|ing)|change(log|s)|version"
                    + "|go\\.(mod|sum)|renovate\\.json5"
                    + "|.*\\.(txt|rst|adoc|html|css|pdf|png|jpe?g|gif|svg|ico|drawio|csv|lock|toml|ini|cfg|xml|properties|gradle|kts"
                    + "|mk|nix|bazel|tf|tfvars|rego|sql|bash|bat|cmd|ps1|pyc|rb|go|java|[cm]?js|ts)");

    private static final Pattern APPENDED_EXTENSION = Pattern.compile("(?i).*\\.(ya?ml|json)\\..*");

    /** Top-level keys of Kubernetes, Helm, OpenAPI, Renovate, npm, TypeScript, MkDocs, Task and CI systems, in lower case. */
    private static final Set<String> OTHER_KEYS = Set.of(
            "$schema",
            "apiversion",
            "openapi",
            "swagger",
            "extends",
            "packagerules",
            "dependencies",
            "devdependencies",
            "scripts",
            "lockfileversion",
            "compileroptions",
            "site_name",
            "tasks",
            "pipelines",
            "stages",
            "jobs",
            "steps");

    private static final Set<String> ENTRY_KEYS = Set.of("service", "who", "key");
    private static final Pattern SECTION_TEXT = Pattern.compile("(?i)\\b(services|grants|keys|quotas)[\"']?\\s*+:");
    private static final Pattern ENTRY_TEXT = Pattern.compile("(?i)\\b(service|who|key)[\"']?\\s*+:");

    /** The size of the largest resource file. */
    private static final int MAX_SEARCHED_BYTES = 3 << 20;

    private UnrelatedFileDetector() {}

    /** Returns true if a file without the extension of YAML or JSON may still have been meant as a resource file. */
    static boolean mayBeMisnamed(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return !Files.exists(file); // a dangling link
        }
        String name = String.valueOf(file.getFileName());
        if (!DefinitionFileFilter.isSkipped(file)) {
            // The filter takes an executable without an extension for a program, but some mounts make every file
            // executable.
            return name.matches("(?i)(?!readme)[\\w-]+")
                    && Files.isReadable(file)
                    && !isProgram(file)
                    && mentionsResources(file);
        }
        if (!OTHER_NAME.matcher(name).matches()
                || APPENDED_EXTENSION.matcher(name).matches()
                || !Files.isReadable(file)) {
            return true;
        }
        if (name.toLowerCase(Locale.ROOT).endsWith(".txt")) { // the default extension of some editors
            return mentionsResources(file);
        }
        String text = searchableText(file);
        return SECTION_TEXT.matcher(text).find() && ENTRY_TEXT.matcher(text).find();
    }

    /** Returns true if a file has the key of a section or of an entry, whether or not it can be parsed. */
    static boolean mentionsResources(Path file) throws IOException {
        String text = searchableText(file);
        return SECTION_TEXT.matcher(text).find() || ENTRY_TEXT.matcher(text).find();
    }

    /** Returns true if a YAML or JSON document belongs to another tool. */
    static boolean isUnrelated(YamlValue document) {
        List<YamlValue> values = document.children();
        boolean ofOtherTool =
                values.stream().anyMatch(value -> OTHER_KEYS.contains(key(value)) || isComposeServices(value))
                        || keys(document).containsAll(Set.of("name", "version"));
        return ofOtherTool
                && !hasEntries(document)
                && values.stream()
                        .noneMatch(value -> (isSection(value) && !isComposeServices(value))
                                || hasEntries(value)
                                || hasNestedSection(value));
    }

    private static boolean isComposeServices(YamlValue value) {
        return key(value).equals("services")
                && !value.isList()
                && value.children().stream().noneMatch(service -> service.isText() || hasEntries(service))
                && value.children().stream()
                        .map(UnrelatedFileDetector::keys)
                        .anyMatch(keys -> keys.contains("image") || keys.contains("build"));
    }

    private static boolean hasNestedSection(YamlValue value) {
        return value.children().stream()
                .anyMatch(child -> (isSection(child) && hasEntries(child)) || hasNestedSection(child));
    }

    private static boolean hasEntries(YamlValue value) {
        return value.list(Integer.MAX_VALUE).stream()
                .flatMap(entry -> entry.children().stream())
                .anyMatch(field -> field.isText() && ENTRY_KEYS.contains(key(field)));
    }

    private static boolean isSection(YamlValue value) {
        return ApplyFileReader.TOP_LEVEL_KEYS.contains(key(value));
    }

    private static Set<String> keys(YamlValue mapping) {
        return mapping.children().stream().map(UnrelatedFileDetector::key).collect(Collectors.toSet());
    }

    private static String key(YamlValue value) {
        return value.key().toLowerCase(Locale.ROOT);
    }

    /** Returns true for a script or a binary file. Text in UTF-16 has no two zero bytes in a row. */
    private static boolean isProgram(Path file) throws IOException {
        String bytes = bytesOf(file);
        return bytes.startsWith("#!") || bytes.contains("\0\0");
    }

    /** Returns the ASCII characters of a file in any encoding. */
    private static String searchableText(Path file) throws IOException {
        return bytesOf(file).replaceAll("[^\\x01-\\x7F]++", "");
    }

    private static String bytesOf(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(MAX_SEARCHED_BYTES), ISO_8859_1);
        }
    }
}
