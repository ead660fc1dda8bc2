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
 * Real nodes for all classes that are to ask them something, since it takes longer to start them. Every test has names of its own in
 * the registry, and leaves three nodes that serve.
 */
final class ThreeNodes implements AutoCloseable {
    /** Enough for a log of which every fsync takes two seconds, three of them in a row at a change of the term. */
    private static final String PATIENT = "disk:\n  failed-after: 12s\n";

    private final Path directory = temporaryDirectory();
    private final NodeProcesses nodes = NodeProcesses.started(3, directory, PATIENT);
    private final ClusterObserver observer = new ClusterObserver(nodes);
    private final RegistryClient client =
            RegistryClient.builder().addresses(nodes.addresses()).build();

    ThreeNodes() {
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

    /** Another client, to be closed by who asks. It repeats no call for being slow: a renewal is told RECOVERED only once. */
    RegistryClient patientClient() {
        return RegistryClient.builder()
                .addresses(nodes.addresses())
                .callDeadline(ClusterObserver.PATIENCE)
                .attemptTimeout(ClusterObserver.PATIENCE)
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
