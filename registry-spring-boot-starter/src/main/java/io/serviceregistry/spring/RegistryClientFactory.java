package io.serviceregistry.spring;

import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.RegistryClient;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** Creates the registry client from the {@code serviceregistry} properties, and reports invalid settings by property name. */
final class RegistryClientFactory {
    private RegistryClientFactory() {}

    static RegistryClient create(ServiceRegistryProperties properties) {
        RegistryClient.Builder client = RegistryClient.builder().addresses(properties.addresses());
        findTls(properties).ifPresent(client::tls);
        String token = Objects.requireNonNullElse(properties.token(), "");
        Path tokenFile = properties.tokenFile();
        if (tokenFile != null && !token.isBlank()) {
            throw invalidProperty("token-file", tokenFile, "serviceregistry.token is set too (expected: one of them)");
        }
        try {
            if (tokenFile != null) {
                client.tokenFile(tokenFile);
            } else if (!token.isBlank()) {
                client.token(() -> token);
            }
            return client.build();
        } catch (IllegalArgumentException e) {
            throw toPropertyError(properties, String.valueOf(e.getMessage()));
        }
    }

    private static Optional<ClientTls> findTls(ServiceRegistryProperties properties) {
        Path cert = properties.cert();
        if (cert == null && properties.key() != null) {
            throw invalidProperty("key", properties.key(), "requires serviceregistry.cert");
        }
        if (cert != null && properties.ca() == null) {
            throw invalidProperty("cert", cert, "requires TLS: set serviceregistry.ca");
        }
        return Optional.ofNullable(properties.ca())
                .map(ClientTls::trusting)
                .map(tls -> cert == null
                        ? tls
                        : tls.withCertificate(cert, Objects.requireNonNullElse(properties.key(), cert)));
    }

    /** Maps an error of the client builder to the responsible property, based on the prefix of its message. */
    private static RuntimeException toPropertyError(ServiceRegistryProperties properties, String message) {
        return switch (message.split(":", 2)[0]) {
            case "TLS roots" -> invalidProperty("ca", properties.ca(), message);
            case "TLS certificate" -> invalidProperty("cert", properties.cert(), message);
            case "TLS key" -> invalidProperty("key", properties.key(), message);
            // Avoid InvalidConfigurationPropertyValueException: Spring Boot prints the value, which may be the token
            // itself.
            case "token file" -> new IllegalArgumentException("serviceregistry.token-file is invalid; " + message);
            default -> invalidProperty("addresses", properties.addresses(), message);
        };
    }

    private static RuntimeException invalidProperty(String property, @Nullable Object value, String why) {
        return new InvalidConfigurationPropertyValueException("serviceregistry." + property, value, why);
    }
}
