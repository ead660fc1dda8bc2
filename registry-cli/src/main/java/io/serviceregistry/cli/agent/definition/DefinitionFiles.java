package io.serviceregistry.cli.agent.definition;

import io.serviceregistry.cli.text.TextFile;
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
 * The definitions of a file, or of the files of a folder, as they change. What is wrong or cannot be read leaves its last good version
 * in force.
 *
 * <p>It compares contents, which also works through swapped links and on mounts without notifications. A change counts once two looks
 * in a row have seen it: editors delete a file before they write it, and write it in parts.
 *
 * <p>Blocks; for one thread at a time.
 */
public final class DefinitionFiles {
    /** The text of a file, or else why there is none. */
    private record Content(String text, @Nullable String failure) {}

    private final Path root;
    private final Map<Path, Content> taken = new HashMap<>();
    /** In the order of their appearance: of two definitions of an instance, that of the older file holds. */
    private final Map<Path, List<Definition>> good = new LinkedHashMap<>();

    private final Map<Path, String> mistakes = new TreeMap<>();
    private final Map<Path, Doubts> doubts = new TreeMap<>();
    private Map<Path, Content> seen;
    private List<Path> skipped = List.of();

    /** Reads them for the first time. */
    public DefinitionFiles(Path root) {
        this.root = root;
        seen = contents();
        seen.forEach(this::take);
    }

    /** Reads them again; whether anything has changed. */
    public boolean look() {
        Map<Path, Content> before = seen;
        List<Path> skippedBefore = skipped;
        seen = contents();
        List<Path> changed = Stream.concat(taken.keySet().stream(), seen.keySet().stream())
                .distinct()
                .filter(file -> Objects.equals(seen.get(file), before.get(file))
                        && !Objects.equals(seen.get(file), taken.get(file)))
                .toList();
        changed.forEach(file -> take(file, seen.get(file)));
        return !changed.isEmpty() || !skipped.equals(skippedBefore);
    }

    /** What is in force, and what is wrong. */
    public Definitions definitions() {
        List<String> all = new ArrayList<>(mistakes.values());
        doubts.values().forEach(ofFile -> all.addAll(ofFile.mistakes()));
        if (!skipped.isEmpty() && taken.isEmpty()) {
            all.add(FileNames.describeSkipped(root, skipped));
        }
        return Definitions.of(good.values().stream().flatMap(List::stream).toList(), all);
    }

    /** Returns a line for each value of doubtful meaning, and one for the files that were skipped while others were read. */
    public List<String> warnings() {
        List<String> all = new ArrayList<>();
        doubts.values().forEach(ofFile -> all.addAll(ofFile.warnings()));
        if (!skipped.isEmpty() && !taken.isEmpty()) {
            all.add(FileNames.describeSkipped(root, skipped));
        }
        return all;
    }

    private void take(Path file, @Nullable Content content) {
        mistakes.remove(file);
        if (content == null) {
            taken.remove(file);
            good.remove(file);
            doubts.remove(file);
            return;
        }
        taken.put(file, content);
        if (content.failure() != null) {
            mistakes.put(file, file + ": " + content.failure());
            return;
        }
        try {
            Doubts found = new Doubts();
            good.put(file, DefinitionReader.ofFile(file, content.text(), found));
            doubts.put(file, found);
        } catch (DefinitionException e) {
            mistakes.put(file, e.getMessage());
        }
    }

    private Map<Path, Content> contents() {
        Map<Path, Content> contents = new TreeMap<>(FileNames.ORIGINALS_FIRST);
        if (Files.isRegularFile(root)) {
            contents.put(root, content(root));
            return contents;
        }
        try (Stream<Path> listing = Files.list(root)) {
            List<Path> files = listing.sorted().toList();
            files.stream().filter(FileNames::isDefinition).forEach(file -> contents.put(file, content(file)));
            skipped = files.stream().filter(FileNames::isSkipped).toList();
        } catch (IOException | UncheckedIOException e) {
            contents.putAll(taken);
            contents.put(root, unreadable(e));
        }
        return contents;
    }

    private static Content content(Path file) {
        try {
            // Opening a pipe would wait for ever.
            return Files.isRegularFile(file)
                    ? new Content(TextFile.read(file), null)
                    : new Content("", "is no regular file");
        } catch (IOException e) {
            return unreadable(e);
        }
    }

    private static Content unreadable(Exception cause) {
        if (cause instanceof NoSuchFileException) {
            return new Content("", "no such file or folder");
        }
        return new Content(
                "",
                "cannot be read: "
                        + (cause instanceof AccessDeniedException ? "permission denied" : cause.getMessage()));
    }
}
