package io.serviceregistry.examples.registration;

import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.RegistryClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The command-line options for connecting to the registry. One reachable node is enough to discover the others, but listing all is safer.
 */
public final class RegistryConnectionOptions {

    @Option(
            names = "--registry",
            split = ",",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403",
            description = "Addresses of the registry nodes; default: those of 'registryctl cluster up'.")
    private List<String> addresses = List.of();

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            defaultValue = "${env:REGISTRY_CA:-}",
            description = {
                "Connect with TLS and trust this CA; 'system' for the JVM's trust store.",
                "Default: REGISTRY_CA, then that of 'registryctl cluster up --tls'."
            })
    private String ca = "";

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            defaultValue = "${env:REGISTRY_TOKEN_FILE:-}",
            description = {
                "Send the token in this file.",
                "Default: REGISTRY_TOKEN_FILE, REGISTRY_TOKEN, then that of 'registryctl cluster up --secure'."
            })
    private String tokenFile = "";

    /** Creates a registry client from these options. */
    public RegistryClient connect() {
        RegistryClient.Builder client = RegistryClient.builder().addresses(addresses);
        findTls().ifPresent(client::tls);
        String token = System.getenv().getOrDefault("REGISTRY_TOKEN", "");
        if (!tokenFile.isBlank()) {
            client.tokenFile(Path.of(tokenFile));
        } else if (!token.isBlank()) {
            client.token(() -> token);
        } else if (ca.isBlank()) {
            LocalClusterCredentials.findToken(addresses)
                    .ifPresent(client::tokenFile); // the local CA keeps it from other servers
        }
        return client.build();
    }

    private Optional<ClientTls> findTls() {
        if (ca.isBlank()) {
            return LocalClusterCredentials.findCa(addresses).map(ClientTls::trusting);
        }
        return Optional.of(ca.equals("system") ? ClientTls.trustingJvmRoots() : ClientTls.trusting(Path.of(ca)));
    }
}
