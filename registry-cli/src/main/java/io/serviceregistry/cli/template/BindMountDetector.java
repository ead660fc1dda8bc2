package io.serviceregistry.cli.template;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds out whether a file is bind-mounted by itself, as {@code docker run -v ./a.conf:/etc/a.conf} does. Such a mount refers to the inode:
 * inside the container the file cannot be renamed over, and a rename on the host leaves the container with the old content.
 */
final class BindMountDetector {
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-3][0-7]{2})");

    private final Path proc;

    /** A line of mountinfo; {@code root} is the mounted path within the file system on {@code device}. */
    private record Mount(String device, String root, String point) {}

    BindMountDetector(Path proc) {
        this.proc = proc;
    }

    /** Returns whether any visible process has mounted this real path; false on systems without /proc. */
    boolean contains(Path file) {
        Set<String> seen = new HashSet<>();
        List<Mount> own = read(proc.resolve("self"), seen);
        String path = file.toString();
        Optional<Mount> enclosing = own.stream()
                .filter(mount -> (path + '/').startsWith(asFolder(mount.point())))
                .reduce((earlier, later) ->
                        later.point().length() >= earlier.point().length() ? later : earlier);
        if (enclosing.isEmpty()) {
            return false;
        }
        Mount parent = enclosing.get();
        if (parent.point().equals(path)) {
            return true;
        }
        String root = asFolder(parent.root())
                + path.substring(asFolder(parent.point()).length());
        Predicate<Mount> isOfFile =
                mount -> mount.device().equals(parent.device()) && mount.root().equals(root);
        try (Stream<Path> entries = Files.list(proc)) {
            return own.stream().anyMatch(isOfFile)
                    || entries.filter(entry -> entry.getFileName().toString().matches("[0-9]+"))
                            .anyMatch(process -> read(process, seen).stream().anyMatch(isOfFile));
        } catch (IOException | UncheckedIOException e) {
            return false;
        }
    }

    /** Skips a mount namespace that was read before: its first line has a mount id that is unique in the system. */
    private static List<Mount> read(Path process, Set<String> seen) {
        // Not Files.newBufferedReader, which fails at a mount point that is not UTF-8.
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(Files.newInputStream(process.resolve("mountinfo")), UTF_8))) {
            String first = lines.readLine();
            if (first == null || !seen.add(first)) {
                return List.of();
            }
            return Stream.concat(Stream.of(first), lines.lines())
                    .map(line -> line.split(" ", 6))
                    .filter(fields -> fields.length == 6)
                    .map(fields -> new Mount(fields[2], unescape(fields[3]), unescape(fields[4])))
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of(); // the process has exited, or is hidden
        }
    }

    private static String unescape(String field) {
        return ESCAPE.matcher(field)
                .replaceAll(octal -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(octal.group(1), 8))));
    }

    private static String asFolder(String path) {
        return path.endsWith("/") ? path : path + '/';
    }
}
