package io.serviceregistry.bench.cluster;

import io.serviceregistry.testkit.NodeJvmCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A three-node cluster for one test class. Benchmarks leave their instances behind, and when those expire together, self-preservation would
 * affect the tests of another class.
 */
public final class TemporaryTestCluster implements AutoCloseable {
    private final Path directory = temporaryDirectory();
    private final RegistryCluster cluster = new RegistryCluster(3, directory, NodeJvmCommand.forTests(), "");

    public TemporaryTestCluster() {
        cluster.start();
    }

    /** Returns the client addresses of the nodes, which may not be ready yet. */
    public List<String> addresses() {
        return cluster.addresses();
    }

    @Override
    public void close() {
        cluster.close();
        DirectoryDeleter.delete(directory);
    }

    private static Path temporaryDirectory() {
        try {
            return Files.createTempDirectory("three-nodes-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
