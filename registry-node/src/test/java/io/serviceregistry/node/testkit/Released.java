package io.serviceregistry.node.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Access to the compatibility baselines of past releases, in {@code src/test/resources/released} of each module. Lists of names are shared
 * by all releases; data files are in one folder per release.
 *
 * <p>The files are written only with {@code -Dreleased.write=RELEASE}, by the code of that release. A name may be removed by hand; see
 * docs/internals/releasing.md.
 */
public final class Released {
    private static final Path FOLDER = Path.of("src/test/resources/released");

    private Released() {}

    /** Returns true if this test run writes the baseline of a new release. */
    public static boolean isWritten() {
        return System.getProperty("released.write") != null;
    }

    /** Returns the baseline folders of all releases, including the one being written. */
    public static List<Path> folders() {
        try {
            if (isWritten()) {
                Files.createDirectories(FOLDER.resolve(System.getProperty("released.write")));
            }
            try (Stream<Path> files = Files.list(FOLDER)) {
                return files.filter(Files::isDirectory).sorted().toList();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the baseline folder that this test run writes. */
    public static Path written() {
        return FOLDER.resolve(System.getProperty("released.write"));
    }

    /** Returns the path of a baseline file that all releases share. */
    static Path file(String name) {
        return FOLDER.resolve(name);
    }

    static void write(String name, String content) {
        try {
            Files.createDirectories(FOLDER);
            Files.write(file(name), content.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String text(String name) {
        try {
            return Files.readString(file(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
