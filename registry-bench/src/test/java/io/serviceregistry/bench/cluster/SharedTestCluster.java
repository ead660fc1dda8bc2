package io.serviceregistry.bench.cluster;

import io.serviceregistry.testkit.NodeJvmCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A three-node cluster shared by the test classes that run benchmarks. Each test must register under its own service names. */
public final class SharedTestCluster implements AutoCloseable {
    private final Path directory = temporaryDirectory();
    private final RegistryCluster cluster = new RegistryCluster(3, directory, NodeJvmCommand.forTests(), "");

    SharedTestCluster() {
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
