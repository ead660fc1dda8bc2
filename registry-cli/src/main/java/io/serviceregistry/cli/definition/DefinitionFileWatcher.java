package io.serviceregistry.cli.definition;

import io.serviceregistry.internal.file.TextFileReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Loads instance definitions from a file or folder, and polls for changes. If a file becomes invalid or unreadable, its last valid version
 * stays in effect.
 *
 * <p>Changes are detected by comparing contents, which also works with swapped symlinks and on mounts without change notifications. A
 * change takes effect only after two consecutive polls have read the same content, because editors may delete a file before writing it, and
 * write it in parts.
 *
 * <p>Blocks on file I/O. Not thread-safe.
 */
public final class DefinitionFileWatcher {
    /** The text of a file, or the reason why it could not be read. */
    private record Content(String text, @Nullable String failure) {}

    private final Path root;
    private final String namespace;
    private final Map<Path, Content> loaded = new HashMap<>();
    /** The last valid definitions of each file, in the order of first loading. If two files define an instance, the earlier one wins. */
    private final Map<Path, List<InstanceDefinition>> lastValid = new LinkedHashMap<>();

    private final Map<Path, String> errors = new TreeMap<>();
    private final Map<Path, DefinitionLinter> linters = new TreeMap<>();
    private Map<Path, Content> lastRead;
    private List<Path> skipped = List.of();

    /** Loads the definitions from a file or folder. Those that name no namespace get the given one. */
    public DefinitionFileWatcher(Path root, String namespace) {
        this.namespace = namespace;
        this.root = root;
        lastRead = contents();
        lastRead.forEach(this::load);
    }

    /** Reads the definition files again, and returns true if anything has changed. */
    public boolean poll() {
        Map<Path, Content> before = lastRead;
        List<Path> skippedBefore = skipped;
        lastRead = contents();
        List<Path> changed = Stream.concat(loaded.keySet().stream(), lastRead.keySet().stream())
                .distinct()
                .filter(file -> Objects.equals(lastRead.get(file), before.get(file))
                        && !Objects.equals(lastRead.get(file), loaded.get(file)))
                .toList();
        changed.forEach(file -> load(file, lastRead.get(file)));
        return !changed.isEmpty() || !skipped.equals(skippedBefore);
    }

    /** Returns the definitions in effect and the current errors. */
    public InstanceDefinitionSet definitions() {
        List<String> all = new ArrayList<>(errors.values());
        linters.values().forEach(ofFile -> all.addAll(ofFile.errors()));
        if (!skipped.isEmpty() && loaded.isEmpty()) {
            all.add(DefinitionFileFilter.describeSkipped(root, skipped));
        }
        return InstanceDefinitionSet.of(
                lastValid.values().stream().flatMap(List::stream).toList(), all);
    }

    /** Returns a warning for each suspicious value, and one that lists the skipped files if other files were read. */
    public List<String> warnings() {
        List<String> all = new ArrayList<>();
        linters.values().forEach(ofFile -> all.addAll(ofFile.warnings()));
        if (!skipped.isEmpty() && !loaded.isEmpty()) {
            all.add(DefinitionFileFilter.describeSkipped(root, skipped));
        }
        return all;
    }

    private void load(Path file, @Nullable Content content) {
        errors.remove(file);
        if (content == null) {
            loaded.remove(file);
            lastValid.remove(file);
            linters.remove(file);
            return;
        }
        loaded.put(file, content);
        if (content.failure() != null) {
            errors.put(file, file + ": " + content.failure());
            return;
        }
        try {
            DefinitionLinter found = new DefinitionLinter();
            lastValid.put(file, DefinitionReader.ofFile(file, content.text(), namespace, found));
            linters.put(file, found);
        } catch (DefinitionException e) {
            errors.put(file, e.getMessage());
        }
    }

    private Map<Path, Content> contents() {
        Map<Path, Content> contents = new TreeMap<>(DefinitionFileFilter.ORIGINALS_FIRST);
        if (Files.isRegularFile(root)) {
            contents.put(root, content(root));
            return contents;
        }
        try (Stream<Path> listing = Files.list(root)) {
            List<Path> files = listing.sorted().toList();
            files.stream()
                    .filter(DefinitionFileFilter::isDefinition)
                    .forEach(file -> contents.put(file, content(file)));
            skipped = files.stream().filter(DefinitionFileFilter::isSkipped).toList();
        } catch (IOException | UncheckedIOException e) {
            contents.putAll(loaded);
            contents.put(root, unreadable(e));
        }
        return contents;
    }

    private static Content content(Path file) {
        try {
            // Opening a named pipe would block forever.
            return Files.isRegularFile(file)
                    ? new Content(TextFileReader.read(file), null)
                    : new Content("", "is not a regular file");
        } catch (IOException e) {
            return unreadable(e);
        }
    }

    private static Content unreadable(Exception cause) {
        if (cause instanceof NoSuchFileException) {
            return new Content("", "no such file or directory");
        }
        return new Content(
                "",
                "cannot be read: "
                        + (cause instanceof AccessDeniedException ? "permission denied" : cause.getMessage()));
    }
}
