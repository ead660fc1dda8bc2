package io.serviceregistry.client.cluster;

import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * A cluster of three node processes that test classes share, because it is slow to start. Each test must use its own service names and
 * leave all three nodes ready.
 */
final class SharedThreeNodeCluster implements AutoCloseable {
    /** A disk failure timeout that tolerates the three consecutive two-second fsyncs of a term change. */
    private static final String LONG_DISK_TIMEOUT = "disk:\n  failed-after: 12s\n";

    private final Path directory = temporaryDirectory();
    private final NodeProcesses nodes =
            NodeProcesses.started(3, directory, LONG_DISK_TIMEOUT + "kv:\n  enabled: true\n");
    private final ClusterObserver observer = new ClusterObserver(nodes);
    private final RegistryClient client =
            RegistryClient.builder().addresses(nodes.addresses()).build();

    SharedThreeNodeCluster() {
        observer.awaitReady();
    }

    NodeProcesses nodes() {
        return nodes;
    }

    ClusterObserver observer() {
        return observer;
    }

    RegistryClient client() {
        return client;
    }

    /**
     * Returns a new client, which the caller must close. It never retries a slow call, because only the first renewal reports RECOVERED.
     */
    RegistryClient newLongTimeoutClient() {
        return RegistryClient.builder()
                .addresses(nodes.addresses())
                .callDeadline(ClusterObserver.WAIT_TIMEOUT)
                .attemptTimeout(ClusterObserver.WAIT_TIMEOUT)
                .build();
    }

    @Override
    public void close() {
        client.close();
        observer.close();
        nodes.close();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path temporaryDirectory() {
        try {
            return Files.createTempDirectory("three-nodes-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
