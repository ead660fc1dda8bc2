package io.serviceregistry.spring;

import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.RegistryClient;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** Creates the registry client from the {@code serviceregistry} properties, and reports invalid settings by property name. */
final class ConfiguredClient {
    private ConfiguredClient() {}

    static RegistryClient of(ServiceRegistryProperties properties) {
        RegistryClient.Builder client = RegistryClient.builder().addresses(properties.addresses());
        findTls(properties).ifPresent(client::tls);
        String token = Objects.requireNonNullElse(properties.token(), "");
        Path tokenFile = properties.tokenFile();
        if (tokenFile != null && !token.isBlank()) {
            throw wrong("token-file", tokenFile, "serviceregistry.token is set too (expected: one of them)");
        }
        try {
            if (tokenFile != null) {
                client.tokenFile(tokenFile);
            } else if (!token.isBlank()) {
                client.token(() -> token);
            }
            return client.build();
        } catch (IllegalArgumentException e) {
            throw blame(properties, String.valueOf(e.getMessage()));
        }
    }

    private static Optional<ClientTls> findTls(ServiceRegistryProperties properties) {
        Path cert = properties.cert();
        if (cert == null && properties.key() != null) {
            throw wrong("key", properties.key(), "requires serviceregistry.cert");
        }
        if (cert != null && properties.ca() == null) {
            throw wrong("cert", cert, "requires TLS: set serviceregistry.ca");
        }
        return Optional.ofNullable(properties.ca())
                .map(ClientTls::trusting)
                .map(tls -> cert == null
                        ? tls
                        : tls.withCertificate(cert, Objects.requireNonNullElse(properties.key(), cert)));
    }

    /** Maps an error of the client builder to the responsible property, based on the prefix of its message. */
    private static RuntimeException blame(ServiceRegistryProperties properties, String message) {
        return switch (message.split(":", 2)[0]) {
            case "TLS roots" -> wrong("ca", properties.ca(), message);
            case "TLS certificate" -> wrong("cert", properties.cert(), message);
            case "TLS key" -> wrong("key", properties.key(), message);
            // Avoid InvalidConfigurationPropertyValueException: Spring Boot prints the value, which may be the token
            // itself.
            case "token file" -> new IllegalArgumentException("serviceregistry.token-file is invalid; " + message);
            default -> wrong("addresses", properties.addresses(), message);
        };
    }

    private static RuntimeException wrong(String property, @Nullable Object value, String why) {
        return new InvalidConfigurationPropertyValueException("serviceregistry." + property, value, why);
    }
}
