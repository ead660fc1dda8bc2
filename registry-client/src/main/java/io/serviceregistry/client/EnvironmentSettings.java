package io.serviceregistry.client;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings of a client in environment variables. They have the names that {@code registryctl} and the other libraries use. */
record EnvironmentSettings(Map<String, String> variables) {

    private static final List<String> LOCAL_CLUSTER = List.of("127.0.0.1:7401", "127.0.0.1:7402", "127.0.0.1:7403");

    List<String> addresses() {
        Optional<String> listed = find("REGISTRY_ADDRESSES");
        if (listed.isEmpty() && find("REGISTRY_URLS").isPresent()) {
            throw new IllegalArgumentException(
                    "REGISTRY_ADDRESSES: not set (expected: the gRPC addresses of the nodes, because this client cannot use the HTTP URLs in REGISTRY_URLS)");
        }
        return listed.map(text -> Stream.of(text.split(",", -1))
                        .map(String::strip)
                        .filter(address -> !address.isEmpty())
                        .toList())
                .orElse(LOCAL_CLUSTER);
    }

    Optional<ClientTls> findTls() {
        Optional<Path> certificate = find("REGISTRY_CERT").map(Path::of);
        Optional<Path> key = find("REGISTRY_KEY").map(Path::of);
        if (key.isPresent() && certificate.isEmpty()) {
            throw new IllegalArgumentException("REGISTRY_CERT: not set (expected: the certificate of REGISTRY_KEY)");
        }
        return find("REGISTRY_CA")
                .or(() -> certificate.map(any -> "system"))
                .map(ca -> ca.equals("system") ? ClientTls.trustingJvmRoots() : ClientTls.trusting(Path.of(ca)))
                .map(tls -> certificate
                        .map(file -> tls.withCertificate(file, key.orElse(file)))
                        .orElse(tls));
    }

    /** Returns the value of a variable, or empty if it is unset or blank. */
    Optional<String> find(String name) {
        return Optional.ofNullable(variables.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    /** Returns a description that omits the variables, which may contain a token. */
    @Override
    public String toString() {
        return "environment";
    }
}
