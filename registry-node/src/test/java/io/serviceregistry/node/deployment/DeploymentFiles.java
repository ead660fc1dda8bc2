package io.serviceregistry.node.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.config.section.ShutdownConfig;
import io.serviceregistry.node.config.value.NodeTlsMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the deployment files in the repository. */
final class DeploymentFiles {
    private static final Path CHECKOUT = Path.of("..");

    private DeploymentFiles() {}

    static Path file(String name) {
        return CHECKOUT.resolve(name);
    }

    static String text(String name) {
        try {
            return Files.readString(file(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Parses a configuration for the node whose id is set by the environment variable {@code REGISTRY_NODE_ID}. */
    static NodeConfig config(String yaml, String nodeId) {
        return NodeConfigLoader.parse(yaml, Map.of("REGISTRY_NODE_ID", nodeId));
    }

    /** Asserts that the node requires TLS and enforces access control. Returns its certificate, key, CA and operators files. */
    static List<Path> secretFiles(NodeConfig node) {
        assertThat(node.tls().mode()).isEqualTo(NodeTlsMode.REQUIRED);
        assertThat(node.auth().enforced()).isTrue();
        return Stream.of(
                        node.tls().cert(),
                        node.tls().key(),
                        node.tls().ca(),
                        node.auth().operators())
                .map(Optional::orElseThrow)
                .toList();
    }

    /** Returns the sum of the four shutdown timeouts plus one second each. Excludes the two extra seconds for closing connections. */
    static Duration longestStop(ShutdownConfig stop) {
        return stop.handoff()
                .plus(stop.drain())
                .plus(stop.leadership())
                .plus(stop.close())
                .plusSeconds(4);
    }
}
