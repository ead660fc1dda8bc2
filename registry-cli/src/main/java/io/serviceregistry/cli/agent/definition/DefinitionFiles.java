package io.serviceregistry.cli.agent.definition;

import io.serviceregistry.cli.text.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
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
    private static final Pattern NAME = Pattern.compile("(?i)[^.].*\\.(ya?ml|json)");

    /** The text of a file, or else why there is none. */
    private record Content(String text, @Nullable String failure) {}

    private final Path root;
    private final Map<Path, Content> taken = new HashMap<>();
    /** In the order of their appearance: of two definitions of an instance, that of the older file holds. */
    private final Map<Path, List<Definition>> good = new LinkedHashMap<>();

    private final Map<Path, String> mistakes = new TreeMap<>();
    private Map<Path, Content> seen;

    /** Reads them for the first time. */
    public DefinitionFiles(Path root) {
        this.root = root;
        seen = contents();
        seen.forEach(this::take);
    }

    /** Reads them again; whether anything has changed. */
    public boolean look() {
        Map<Path, Content> before = seen;
        seen = contents();
        List<Path> changed = Stream.concat(taken.keySet().stream(), seen.keySet().stream())
                .distinct()
                .filter(file -> Objects.equals(seen.get(file), before.get(file))
                        && !Objects.equals(seen.get(file), taken.get(file)))
                .toList();
        changed.forEach(file -> take(file, seen.get(file)));
        return !changed.isEmpty();
    }

    /** What is in force, and what is wrong. */
    public Definitions definitions() {
        return Definitions.of(good.values().stream().flatMap(List::stream).toList(), mistakes.values());
    }

    private void take(Path file, @Nullable Content content) {
        mistakes.remove(file);
        if (content == null) {
            taken.remove(file);
            good.remove(file);
            return;
        }
        taken.put(file, content);
        if (content.failure() != null) {
            mistakes.put(file, file + ": " + content.failure());
            return;
        }
        try {
            good.put(file, DefinitionReader.ofFile(file, content.text()));
        } catch (DefinitionException e) {
            mistakes.put(file, e.getMessage());
        }
    }

    private Map<Path, Content> contents() {
        Map<Path, Content> contents = new TreeMap<>();
        try (Stream<Path> files =
                Files.isRegularFile(root) ? Stream.of(root) : Files.list(root).filter(DefinitionFiles::counts)) {
            files.forEach(file -> contents.put(file, content(file)));
        } catch (IOException | UncheckedIOException e) {
            contents.putAll(taken);
            contents.put(root, unreadable(e));
        }
        return contents;
    }

    private static boolean counts(Path file) {
        return NAME.matcher(String.valueOf(file.getFileName())).matches();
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
