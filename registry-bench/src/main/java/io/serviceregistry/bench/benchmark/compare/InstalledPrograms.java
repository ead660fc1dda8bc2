package io.serviceregistry.bench.benchmark.compare;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Locates the executables of the compared systems. */
public final class InstalledPrograms {
    private InstalledPrograms() {}

    /** Returns the absolute path of the first such program on the PATH, or else its path in {@code /usr/bin}, which may not exist. */
    public static Path locate(String name) {
        return locate(name, System.getenv().getOrDefault("PATH", ""));
    }

    static Path locate(String name, String searchPath) {
        return Stream.of(searchPath.split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, name).toAbsolutePath())
                .filter(program -> Files.isRegularFile(program) && Files.isExecutable(program))
                .findFirst()
                .orElse(Path.of("/usr/bin", name));
    }
}
