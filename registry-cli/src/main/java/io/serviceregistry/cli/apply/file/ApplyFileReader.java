package io.serviceregistry.cli.apply.file;

import io.serviceregistry.cli.apply.ApplySet;
import io.serviceregistry.cli.apply.ManagedResource;
import io.serviceregistry.cli.apply.ResourceId;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.definition.DefinitionFileFilter;
import io.serviceregistry.cli.definition.DefinitionLinter;
import io.serviceregistry.cli.definition.DefinitionReader;
import io.serviceregistry.cli.definition.YamlMapping;
import io.serviceregistry.cli.definition.YamlOrJsonParser;
import io.serviceregistry.cli.definition.YamlReferences;
import io.serviceregistry.cli.definition.YamlValue;
import io.serviceregistry.internal.file.TextFileReader;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a configuration file, a directory tree of them, or a stream. Validates offline, so that each error has a line number. */
public final class ApplyFileReader {

    public static final String STANDARD_INPUT = "standard input";

    static final List<String> TOP_LEVEL_KEYS = List.of("set", "services", "grants", "keys", "quotas");

    private static final String IGNORE_HINT =
            "; if the file belongs to another tool, list it in " + IgnoreList.FILE_NAME;

    /** Maximum depth of subdirectories, which also ends a cycle of symbolic links. */
    private static final int MAX_DEPTH = 16;

    /** Maximum number of resources: the highest possible {@code kv.max-keys}. */
    static final int MAX_RESOURCES = 200_000;

    private final DefinitionLinter linter = new DefinitionLinter();
    private final List<YamlMapping> documents = new ArrayList<>();
    private final YamlReferences references = new YamlReferences();
    private final List<YamlValue> setNames = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private final List<Path> unrelated = new ArrayList<>();
    private final List<Path> emptyDirectories = new ArrayList<>();
    private final List<ManagedResource> resources = new ArrayList<>();
    private final Map<ResourceId, String> locations = new HashMap<>();

    private ApplyFileReader() {}

    /**
     * Reads all files.
     *
     * @param given the set that the command line names, or null
     * @throws DefinitionException if a file is unreadable or invalid, or there is none
     */
    public static ApplyFiles read(Path path, @Nullable ApplySet given) {
        ApplyFileReader reader = new ApplyFileReader();
        reader.load(path, new IgnoreList(path), 0);
        if (reader.documents.isEmpty()) {
            throw new DefinitionException(path.toString(), "has no files (expected: *.yaml, *.yml or *.json)");
        }
        return reader.convert(reader.set(path.toString(), given));
    }

    /**
     * Reads the text of standard input.
     *
     * @param whole true to require YAML's end marker, because the partial output of a failed program is often valid
     */
    public static ApplyFiles readStream(String text, @Nullable ApplySet given, boolean whole) {
        boolean ended = text.stripTrailing().endsWith("\n...");
        if (whole && !ended) {
            throw new DefinitionException(
                    STANDARD_INPUT,
                    "may be truncated (expected: for --prune, a last line '...', as from COMMAND && printf '\\n...\\n')");
        }
        ApplyFileReader reader = new ApplyFileReader();
        String content = ended ? text.substring(0, text.lastIndexOf("...")) : text;
        reader.addFile(YamlOrJsonParser.stream(STANDARD_INPUT, content, reader.linter, reader.references));
        return reader.convert(reader.set(STANDARD_INPUT, given));
    }

    /** Parses the text of one YAML file. */
    static ApplyFiles parse(String text, ApplySet set) {
        ApplyFileReader reader = new ApplyFileReader();
        reader.addFile(YamlOrJsonParser.documents(Path.of("export"), text, reader.linter, reader.references));
        return reader.convert(set);
    }

    private void load(Path path, IgnoreList ignored, int depth) {
        try {
            if (depth > 0 && ignored.matches(path)) {
                checkIgnored(path, ignored, depth);
            } else if (Files.isDirectory(path)) {
                loadDirectory(path, ignored, depth);
            } else if (depth == 0) {
                addFile(YamlOrJsonParser.documents(path, TextFileReader.read(path), linter, references));
            } else if (DefinitionFileFilter.isDefinition(path)) {
                loadUnlessUnrelated(path);
            } else if (UnrelatedFileDetector.mayBeMisnamed(path)) {
                skipped.add(path + ": is not read (expected: *.yaml, *.yml or *.json" + IGNORE_HINT + ')');
            }
        } catch (NoSuchFileException e) {
            throw new DefinitionException(path.toString(), "does not exist");
        } catch (AccessDeniedException e) {
            throw new DefinitionException(path.toString(), "permission denied");
        } catch (IOException e) {
            throw new DefinitionException(path.toString(), String.valueOf(e.getMessage()));
        }
    }

    private static List<Path> list(Path directory, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new IOException("nested too deeply (expected: at most " + MAX_DEPTH + " levels)");
        }
        try (Stream<Path> children = Files.list(directory)) {
            return children.sorted().toList();
        }
    }

    private static boolean isHidden(Path path) {
        return String.valueOf(path.getFileName()).startsWith(".");
    }

    private void loadDirectory(Path directory, IgnoreList ignored, int depth) throws IOException {
        List<Path> children = list(directory, depth);
        if (children.stream().allMatch(child -> child.endsWith(".git"))) {
            emptyDirectories.add(directory);
        }
        children.stream().filter(child -> !isHidden(child)).forEach(child -> load(child, ignored, depth + 1));
    }

    /** A pattern such as *.json easily matches more files than its author intended. */
    private void checkIgnored(Path path, IgnoreList ignored, int depth) throws IOException {
        if (isHidden(path) || ignored.matchesWithoutWildcard(path)) {
            return;
        }
        if (Files.isDirectory(path)) {
            for (Path child : list(path, depth)) {
                checkIgnored(child, ignored, depth + 1);
            }
        } else if (DefinitionFileFilter.isDefinition(path)
                && Files.isRegularFile(path)
                && UnrelatedFileDetector.mentionsResources(path)) {
            skipped.add(path + ": is not read, but resembles a resource file (expected: its name or directory in "
                    + IgnoreList.FILE_NAME + ", not only a wildcard)");
        }
    }

    private void loadUnlessUnrelated(Path file) throws IOException {
        try {
            DefinitionLinter findings = new DefinitionLinter();
            List<YamlValue> roots = YamlOrJsonParser.documents(file, TextFileReader.read(file), findings, references);
            if (roots.stream().allMatch(UnrelatedFileDetector::isUnrelated)) {
                unrelated.add(file);
            } else {
                linter.addAll(findings);
                addFile(roots);
            }
        } catch (DefinitionException e) {
            throw e.withHint(IGNORE_HINT);
        }
    }

    private void addFile(List<YamlValue> roots) {
        Set<String> names = new HashSet<>();
        for (YamlValue root : roots) {
            YamlMapping document = document(root);
            documents.add(document);
            document.find("set").filter(name -> names.add(name.literal())).ifPresent(setNames::add);
        }
    }

    private YamlMapping document(YamlValue root) {
        List<YamlValue> sections = new ArrayList<>();
        for (YamlValue value : root.pairs(Integer.MAX_VALUE)) {
            if (value.key().startsWith("x-")) {
                references.requireReferenced(value);
            } else {
                sections.add(value);
            }
        }
        YamlMapping document = new YamlMapping(YamlValue.ofMapping(root.location(), root.key(), sections));
        DefinitionReader.rejectConsulFormat(document);
        for (String key : TOP_LEVEL_KEYS) {
            // A key without a value may be the end of a truncated file, whose resources must not be pruned.
            document.findIncludingNull(key).filter(YamlValue::isNull).ifPresent(value -> {
                throw value.invalid(key.equals("set") ? "a name" : "a list; for none, write " + key + ": []");
            });
        }
        document.rejectUnknownKeys();
        return document;
    }

    /** Only one file may name the set. Otherwise a subdirectory could pass for the whole set, and prune the rest. */
    private ApplySet set(String source, @Nullable ApplySet given) {
        if (setNames.isEmpty()) {
            if (given == null) {
                throw new DefinitionException(
                        source, "the set has no name (expected: 'set: NAME' in one file, or --set NAME)");
            }
            return given;
        }
        if (setNames.size() > 1) {
            throw setNames.get(1)
                    .invalid("one name, in one file only; it is also in "
                            + setNames.get(0).location());
        }
        ApplySet set = new ApplySet(setNames.get(0).name(ApplySet.MAX_NAME));
        if (given != null && !given.equals(set)) {
            throw setNames.get(0).invalid(given.name() + ", as in --set");
        }
        return set;
    }

    private ApplyFiles convert(ApplySet set) {
        ApplyEntryReader entries = new ApplyEntryReader(set, linter);
        for (YamlMapping document : documents) {
            addAll(document, "services", entries::instance);
            addAll(document, "grants", entries::grant);
            addAll(document, "keys", entries::key);
            addAll(document, "quotas", ApplyEntryReader::quota);
        }
        linter.requireNoErrors();
        return new ApplyFiles(
                set,
                !setNames.isEmpty(),
                resources,
                locations,
                skipped,
                unrelated,
                emptyDirectories,
                linter.warnings());
    }

    private void addAll(YamlMapping document, String section, Function<YamlValue, ManagedResource> reader) {
        for (YamlValue entry :
                document.find(section).map(list -> list.list(MAX_RESOURCES)).orElse(List.of())) {
            ManagedResource resource = reader.apply(entry);
            String first = locations.putIfAbsent(resource.id(), entry.location());
            if (first != null) {
                throw new DefinitionException(entry.location(), resource.id() + " is already defined by " + first);
            }
            if (resources.size() == MAX_RESOURCES) {
                throw new DefinitionException(
                        entry.location(), "too many entries (expected: at most " + MAX_RESOURCES + " in a set)");
            }
            resources.add(resource);
        }
    }
}
