package io.serviceregistry.cli.apply.file;

import io.serviceregistry.cli.agent.definition.DefinitionException;
import io.serviceregistry.cli.agent.definition.DefinitionFileFilter;
import io.serviceregistry.cli.agent.definition.DefinitionLinter;
import io.serviceregistry.cli.agent.definition.DefinitionReader;
import io.serviceregistry.cli.agent.definition.YamlMapping;
import io.serviceregistry.cli.agent.definition.YamlOrJsonParser;
import io.serviceregistry.cli.agent.definition.YamlValue;
import io.serviceregistry.cli.apply.ApplySet;
import io.serviceregistry.cli.apply.ManagedResource;
import io.serviceregistry.cli.apply.ResourceId;
import io.serviceregistry.cli.text.UserTextFileReader;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a configuration file, or a directory tree of them. Validates offline, so that each error has a line number. */
public final class ApplyFileReader {

    /** Maximum depth of subdirectories, which also ends a cycle of symbolic links. */
    private static final int MAX_DEPTH = 16;

    /** Maximum number of resources: the highest possible {@code kv.max-keys}. */
    private static final int MAX_RESOURCES = 200_000;

    private final DefinitionLinter linter = new DefinitionLinter();
    private final List<YamlMapping> documents = new ArrayList<>();
    private final List<Path> skipped = new ArrayList<>();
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
        reader.load(path, 0);
        if (reader.documents.isEmpty()) {
            throw new DefinitionException(path.toString(), "has no files (expected: *.yaml, *.yml or *.json)");
        }
        return reader.convert(reader.set(path, given));
    }

    /** Parses one YAML document. */
    static ApplyFiles parse(String text, ApplySet set) {
        ApplyFileReader reader = new ApplyFileReader();
        reader.addDocument(Path.of("export"), text);
        return reader.convert(set);
    }

    private void load(Path path, int depth) {
        try {
            if (Files.isDirectory(path)) {
                loadDirectory(path, depth);
            } else if (depth == 0 || DefinitionFileFilter.isDefinition(path)) {
                addDocument(path, UserTextFileReader.read(path));
            } else if (DefinitionFileFilter.isSkipped(path) || !Files.exists(path)) {
                skipped.add(path);
            }
        } catch (NoSuchFileException e) {
            throw new DefinitionException(path.toString(), "does not exist");
        } catch (AccessDeniedException e) {
            throw new DefinitionException(path.toString(), "permission denied");
        } catch (IOException e) {
            throw new DefinitionException(path.toString(), String.valueOf(e.getMessage()));
        }
    }

    private void loadDirectory(Path directory, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new IOException("nested too deeply (expected: at most " + MAX_DEPTH + " levels)");
        }
        try (Stream<Path> children = Files.list(directory)) {
            children.filter(child -> !String.valueOf(child.getFileName()).startsWith("."))
                    .sorted()
                    .forEach(child -> load(child, depth + 1));
        }
    }

    private void addDocument(Path file, String text) {
        YamlMapping document = new YamlMapping(YamlOrJsonParser.ofFile(file, text, linter));
        DefinitionReader.rejectConsulFormat(document);
        for (String key : List.of("set", "services", "grants", "keys")) {
            // A key without a value may be the end of a truncated file, whose resources must not be pruned.
            document.findIncludingNull(key).filter(YamlValue::isNull).ifPresent(value -> {
                throw value.invalid(key.equals("set") ? "a name" : "a list; for none, write " + key + ": []");
            });
        }
        document.rejectUnknownKeys();
        documents.add(document);
    }

    /** Only one file may name the set. Otherwise a subdirectory could pass for the whole set, and prune the rest. */
    private ApplySet set(Path path, @Nullable ApplySet given) {
        List<YamlValue> names = documents.stream()
                .flatMap(document -> document.find("set").stream())
                .toList();
        if (names.isEmpty()) {
            if (given == null) {
                throw new DefinitionException(
                        path.toString(), "the set has no name (expected: 'set: NAME' in one file, or --set NAME)");
            }
            return given;
        }
        if (names.size() > 1) {
            throw names.get(1)
                    .invalid("in one file only; it is also in " + names.get(0).location());
        }
        ApplySet set = new ApplySet(names.get(0).name(ApplySet.MAX_NAME));
        if (given != null && !given.equals(set)) {
            throw names.get(0).invalid(given.name() + ", as in --set");
        }
        return set;
    }

    private ApplyFiles convert(ApplySet set) {
        ApplyEntryReader entries = new ApplyEntryReader(set, linter);
        for (YamlMapping document : documents) {
            addAll(document, "services", entries::instance);
            addAll(document, "grants", entries::grant);
            addAll(document, "keys", entries::key);
        }
        linter.requireNoErrors();
        boolean namesSet =
                documents.stream().anyMatch(document -> document.find("set").isPresent());
        return new ApplyFiles(set, namesSet, resources, locations, skipped, linter.warnings());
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
