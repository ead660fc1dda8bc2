package io.serviceregistry.examples.registration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Finds the CA and the token of {@code registryctl cluster up}, so that the examples need no option there. An application is told its own. */
final class LocalCa {
    private LocalCa() {}

    /** The file, if the cluster in the folder that {@code bin/example} names has one, and a member at one of these addresses. */
    static Optional<Path> find(List<String> addresses) {
        String folder = System.getProperty("example.local-cluster");
        if (folder == null) {
            return Optional.empty();
        }
        try {
            String config = Files.readString(Path.of(folder, "n1", "node.yaml"));
            boolean isMeant = addresses.stream()
                    .map(address -> address.replace("localhost:", "127.0.0.1:"))
                    .anyMatch(address -> config.contains("grpc: \"" + address + '"'));
            return isMeant && config.contains("\ntls:")
                    ? Optional.of(Path.of(folder, "certs", "ca.pem"))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // there is no local cluster
        }
    }

    /** The operator's token, if that cluster is secure and all these addresses are its own. */
    static Optional<Path> findToken(List<String> addresses) {
        boolean allLocal =
                addresses.stream().allMatch(address -> find(List.of(address)).isPresent());
        return find(addresses)
                .map(ca -> ca.resolveSibling("operator.token"))
                .filter(token -> allLocal && Files.exists(token));
    }
}
