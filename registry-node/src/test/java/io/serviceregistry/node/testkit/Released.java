package io.serviceregistry.node.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Files that releases left behind, in {@code src/test/resources/released} of each module: what was promised, so that a test
 * can hold today's code against it. Names are in files of all releases, data in a folder for each.
 *
 * <p>Only {@code -Dreleased.write=RELEASE} writes any, with the code of that release; see docs/releasing.md.
 */
public final class Released {
    private static final Path FOLDER = Path.of("src/test/resources/released");

    private Released() {}

    /** Whether this run writes what later ones are held against. */
    public static boolean isWritten() {
        return System.getProperty("released.write") != null;
    }

    /** The folders of the releases, the one that is being written included. */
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

    /** The folder that this run writes. */
    public static Path written() {
        return FOLDER.resolve(System.getProperty("released.write"));
    }

    /** A file of all releases. */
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
