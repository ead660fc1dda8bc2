package io.serviceregistry.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A fresh directory for the data and logs of the servers in one benchmark run. */
public final class RunDirectory {
    private final Path path;

    private RunDirectory(Path path) {
        this.path = path;
    }

    /** Returns the source checkout from which this program was started. */
    public static Path checkout() {
        return Path.of(System.getProperty("registry-bench.checkout", "")).toAbsolutePath();
    }

    /** Returns the parent of all run directories in a checkout. It is below {@code target}, so {@code mvn clean} removes it. */
    public static Path inTarget(Path checkout) {
        return checkout.resolve("registry-bench/target/runs");
    }

    /** Creates a new run directory in {@code parent}. */
    public static RunDirectory create(Path parent) {
        try {
            Files.createDirectories(parent);
            return new RunDirectory(Files.createTempDirectory(parent.toAbsolutePath(), "run-"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Path path() {
        return path;
    }

    /** Recursively deletes a path inside the run directory. */
    public void delete(Path inside) {
        if (!inside.startsWith(path) || inside.equals(path)) {
            throw new IllegalArgumentException("inside: " + inside + " (expected: below " + path + ')');
        }
        DirectoryTree.delete(inside);
    }
}
