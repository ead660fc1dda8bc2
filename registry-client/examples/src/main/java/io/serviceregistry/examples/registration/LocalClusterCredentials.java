package io.serviceregistry.examples.registration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Finds the CA certificate and the token of the local cluster from {@code registryctl cluster up}, so that the examples need no options for
 * it. A real application gets its credentials from its configuration.
 */
final class LocalClusterCredentials {
    private LocalClusterCredentials() {}

    /**
     * Returns the CA file of the local cluster that {@code bin/example} points to, if it uses TLS and has a member at one of the addresses.
     */
    static Optional<Path> findCa(List<String> addresses) {
        String folder = System.getProperty("example.local-cluster");
        if (folder == null) {
            return Optional.empty();
        }
        try {
            String config = Files.readString(Path.of(folder, "n1", "node.yaml"));
            boolean isMember = addresses.stream()
                    .map(address -> address.replace("localhost:", "127.0.0.1:"))
                    .anyMatch(address -> config.contains("grpc: \"" + address + '"'));
            return isMember && config.contains("\ntls:")
                    ? Optional.of(Path.of(folder, "certs", "ca.pem"))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // there is no local cluster
        }
    }

    /** Returns the operator token file of the local cluster, if the file exists and all the addresses belong to that cluster. */
    static Optional<Path> findToken(List<String> addresses) {
        boolean allLocal =
                addresses.stream().allMatch(address -> findCa(List.of(address)).isPresent());
        return findCa(addresses)
                .map(ca -> ca.resolveSibling("operator.token"))
                .filter(token -> allLocal && Files.exists(token));
    }
}
