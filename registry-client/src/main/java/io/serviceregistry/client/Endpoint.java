package io.serviceregistry.client;

import java.util.Objects;

/**
 * An address at which an instance accepts requests.
 *
 * @param name the purpose of the endpoint, such as "http" or "admin"; unique within the instance unless empty
 * @param uri the scheme, host and port, such as {@code http://10.0.0.7:8080}. The port is optional if the scheme has a default
 */
public record Endpoint(String name, String uri) {

    public Endpoint {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(uri, "uri");
    }

    /** Returns an unnamed endpoint with the given URI. */
    public static Endpoint of(String uri) {
        return new Endpoint("", uri);
    }
}
