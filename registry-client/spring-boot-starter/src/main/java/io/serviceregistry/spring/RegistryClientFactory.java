package io.serviceregistry.spring;

import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.spring.ServiceRegistryProperties.CredentialProperties;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** Creates the registry client from the {@code serviceregistry} properties, and reports invalid settings by property name. */
final class RegistryClientFactory {
    private RegistryClientFactory() {}

    static RegistryClient create(ServiceRegistryProperties properties, String applicationName) {
        RegistryClient.Builder client = RegistryClient.builder();
        try {
            client.namespace(properties.namespace());
        } catch (IllegalArgumentException e) {
            throw new InvalidConfigurationPropertyValueException(
                    "serviceregistry.namespace",
                    properties.namespace(),
                    e.getMessage() + "; its default is REGISTRY_NAMESPACE");
        }
        reportService(client, properties.reportedService(), applicationName);
        var general = new Credentials(
                "serviceregistry.",
                new CredentialProperties(
                        properties.ca(),
                        properties.cert(),
                        properties.key(),
                        properties.token(),
                        properties.tokenFile()));
        general.findTls().ifPresent(client::tls);
        general.applyToken(client::token, client::tokenFile);
        if (properties.addresses() == null) {
            client.fromEnvironment();
        } else {
            client.addresses(properties.addresses());
        }
        Map<String, Credentials> byCluster = new HashMap<>();
        properties.clusters().forEach((cluster, values) -> {
            Credentials credentials = new Credentials("serviceregistry.clusters." + cluster + '.', values);
            credentials.findTls().ifPresent(tls -> client.clusterTls(cluster, tls));
            credentials.applyToken(
                    token -> client.clusterToken(cluster, token), file -> client.clusterTokenFile(cluster, file));
            byCluster.put("cluster " + cluster, credentials);
        });
        try {
            return client.build();
        } catch (IllegalArgumentException e) {
            // The prefixes of the builder's message identify the responsible property.
            String message = String.valueOf(e.getMessage());
            String[] parts = message.split(": ", 2);
            Credentials ofCluster = byCluster.get(parts[0]);
            throw (ofCluster == null ? general.findTlsError(message) : ofCluster.findTlsError(parts[1]))
                    .orElseGet(() -> new InvalidConfigurationPropertyValueException(
                            "serviceregistry.addresses", properties.nodes(), message));
        }
    }

    private static void reportService(
            RegistryClient.Builder client, @Nullable String configured, String applicationName) {
        try {
            client.reportedService(configured == null ? applicationName : configured);
        } catch (IllegalArgumentException e) {
            // An application that does not register may have any name, and then reports none.
            if (configured != null) {
                throw new InvalidConfigurationPropertyValueException(
                        "serviceregistry.reported-service", configured, String.valueOf(e.getMessage()));
            }
        }
    }

    /** The credentials whose properties start with {@code prefix}. */
    private record Credentials(String prefix, CredentialProperties values) {

        Optional<ClientTls> findTls() {
            Path cert = values.cert();
            if (cert == null && values.key() != null) {
                throw invalid("key", values.key(), "requires " + prefix + "cert");
            }
            if (cert != null && values.ca() == null) {
                throw invalid("cert", cert, "requires TLS: set " + prefix + "ca");
            }
            return Optional.ofNullable(values.ca())
                    .map(ClientTls::trusting)
                    .map(tls -> cert == null
                            ? tls
                            : tls.withCertificate(cert, Objects.requireNonNullElse(values.key(), cert)));
        }

        void applyToken(Consumer<Supplier<String>> setToken, Consumer<Path> setTokenFile) {
            String token = Objects.requireNonNullElse(values.token(), "");
            Path tokenFile = values.tokenFile();
            if (tokenFile != null && !token.isBlank()) {
                throw invalid("token-file", tokenFile, prefix + "token is set too (expected: one of them)");
            }
            try {
                if (tokenFile != null) {
                    setTokenFile.accept(tokenFile);
                } else if (!token.isBlank()) {
                    setToken.accept(() -> token);
                }
            } catch (IllegalArgumentException e) {
                // Spring Boot prints the value of an invalid property, which may be the token itself.
                throw new IllegalArgumentException(prefix + "token-file is invalid; " + e.getMessage());
            }
        }

        Optional<RuntimeException> findTlsError(String message) {
            return switch (message.split(":", 2)[0]) {
                case "TLS roots" -> Optional.of(invalid("ca", values.ca(), message));
                case "TLS certificate" -> Optional.of(invalid("cert", values.cert(), message));
                case "TLS key" -> Optional.of(invalid("key", values.key(), message));
                default -> Optional.empty();
            };
        }

        private RuntimeException invalid(String property, @Nullable Object value, String why) {
            return new InvalidConfigurationPropertyValueException(prefix + property, value, why);
        }
    }
}
