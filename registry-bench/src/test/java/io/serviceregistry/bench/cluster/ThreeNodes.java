package io.serviceregistry.bench.cluster;

import io.serviceregistry.testkit.NodeJava;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A cluster for all classes that are to measure one. What a test registers has names of its own. */
public final class ThreeNodes implements AutoCloseable {
    private final Path directory = temporaryDirectory();
    private final RegistryCluster cluster = new RegistryCluster(3, directory, NodeJava.forTests(), "");

    ThreeNodes() {
        cluster.start();
    }

    /** The addresses for clients; somebody may have to wait until the nodes serve. */
    public List<String> addresses() {
        return cluster.addresses();
    }

    @Override
    public void close() {
        cluster.close();
        DirectoryTree.delete(directory);
    }

    private static Path temporaryDirectory() {
        try {
            return Files.createTempDirectory("three-nodes-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
