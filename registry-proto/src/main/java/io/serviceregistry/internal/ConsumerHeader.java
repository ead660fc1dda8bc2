package io.serviceregistry.internal;

import io.grpc.Metadata;
import java.util.regex.Pattern;

/** The headers that change how a caller appears among the consumers of a service. They have no effect on permissions. */
public final class ConsumerHeader {
    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("registry-consumer", Metadata.ASCII_STRING_MARSHALLER);

    /** The value for a node of another cluster that mirrors a namespace. */
    public static final String FEDERATION = "federation";

    /** The value for an administrative tool, which is not listed. */
    public static final String NONE = "none";

    /** The gRPC and HTTP header in which a client names the service that it belongs to. */
    public static final String REPORTED_SERVICE_NAME = "registry-reported-service";

    public static final Metadata.Key<String> REPORTED_SERVICE =
            Metadata.Key.of(REPORTED_SERVICE_NAME, Metadata.ASCII_STRING_MARSHALLER);

    private static final Pattern SERVICE_NAME = Pattern.compile("[A-Za-z0-9._-]{1,255}");

    private ConsumerHeader() {}

    /** Returns the service name in a value, or an empty string if it has none. An invalid name must not fail a lookup. */
    public static String serviceOrEmpty(String value) {
        String name = value.strip();
        return name.isEmpty() || SERVICE_NAME.matcher(name).matches() ? name : "";
    }

    /** Returns the service name in a setting, which may be blank, or throws {@link IllegalArgumentException}. */
    public static String requireService(String setting, String value) {
        String name = serviceOrEmpty(value);
        if (name.isEmpty() && !value.isBlank()) {
            throw new IllegalArgumentException(
                    setting + ": " + value + " (expected: up to 255 characters of A-Z a-z 0-9 . _ -)");
        }
        return name;
    }
}
