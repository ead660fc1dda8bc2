package io.serviceregistry.cli.apply.file;

import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.text.Glob;
import io.serviceregistry.internal.file.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.PatternSyntaxException;

/** The patterns of a set's {@value #FILE_NAME} file, which has the syntax of .gitignore without negation. */
final class IgnoreList {

    static final String FILE_NAME = ".registryignore";

    /** Maximum length of a pattern, which is that of a path on Linux. */
    private static final int MAX_LENGTH = 4_096;

    private record Entry(Glob glob, boolean onlyDirectories, boolean wildcard) {}

    private final Path top;
    private final List<Entry> entries = new ArrayList<>();

    /** Reads the list of a directory. It is empty if the file does not exist. */
    IgnoreList(Path top) {
        this.top = top;
        Path file = top.resolve(FILE_NAME);
        try {
            List<String> lines =
                    Files.exists(file) ? TextFileReader.read(file).lines().toList() : List.of();
            for (int i = 0; i < lines.size(); i++) {
                add(lines.get(i).strip(), file + ":" + (i + 1));
            }
        } catch (IOException e) {
            throw new DefinitionException(file.toString(), "cannot be read: " + e.getMessage());
        }
    }

    boolean matches(Path path) {
        return entries.stream().anyMatch(entry -> covers(entry, path));
    }

    /** Returns true if a matching pattern has no wildcard in its last segment. */
    boolean matchesWithoutWildcard(Path path) {
        return entries.stream().anyMatch(entry -> !entry.wildcard() && covers(entry, path));
    }

    private boolean covers(Entry entry, Path path) {
        return entry.glob().matches(top.relativize(path).toString())
                && (!entry.onlyDirectories() || Files.isDirectory(path));
    }

    private void add(String line, String location) {
        if (line.isEmpty() || line.startsWith("#")) {
            return;
        }
        if (line.startsWith("!")) {
            throw new DefinitionException(location, "a negation (expected: only patterns to ignore)");
        }
        if (line.length() > MAX_LENGTH) {
            throw new DefinitionException(
                    location, "too long (expected: a pattern of at most " + MAX_LENGTH + " characters)");
        }
        String pattern = line.replaceFirst("/$", "");
        String fromTop = pattern.contains("/") ? pattern.replaceFirst("^\\.?/", "") : "**/" + pattern;
        try {
            entries.add(new Entry(new Glob(fromTop), line.endsWith("/"), pattern.matches(".*[*?\\[][^/]*")));
        } catch (PatternSyntaxException e) {
            throw new DefinitionException(location, "invalid pattern: " + e.getDescription());
        }
    }
}
