package io.serviceregistry.node.protocol.simple;

import io.serviceregistry.node.api.validation.InstanceValidator;
import java.util.OptionalLong;

/** The request body formats by which clients of the simple HTTP API identify an instance. The format is detected from the fields. */
enum SimpleApiBodyFormat {
    /** {@code {service, address}}. Its clients send a heartbeat every 10 s, and the lease expires after three missed ones. */
    SERVICE_ADDRESS("service", "address", OptionalLong.of(30)),
    /** {@code {serviceName, host, port}}. Its clients send a heartbeat every 30 s, and the lease expires after three missed ones. */
    NAME_HOST_PORT("serviceName", "host", OptionalLong.of(90)),
    /** {@code {serviceName, serviceAddress}}. Its clients send no heartbeats and expect plain-text responses. */
    NAME_ADDRESS("serviceName", "serviceAddress", OptionalLong.empty());

    private static final String TTL = "ttl_seconds";

    private final String serviceField;
    private final String addressField;
    private final OptionalLong ttlSeconds;

    SimpleApiBodyFormat(String serviceField, String addressField, OptionalLong ttlSeconds) {
        this.serviceField = serviceField;
        this.addressField = addressField;
        this.ttlSeconds = ttlSeconds;
    }

    /** Returns the format of a body. An incomplete body gets the closest format, whose field names the error message then uses. */
    static SimpleApiBodyFormat detect(LenientJsonObject body) {
        if (body.has("serviceAddress")) {
            return NAME_ADDRESS;
        }
        if (body.has("serviceName")) {
            return body.has("host") || body.has("port") ? NAME_HOST_PORT : NAME_ADDRESS;
        }
        boolean named = body.has("service") || body.has("address");
        return !named && (body.has("host") || body.has("port")) ? NAME_HOST_PORT : SERVICE_ADDRESS;
    }

    String serviceField() {
        return serviceField;
    }

    String addressField() {
        return addressField;
    }

    /** Returns the TTL in seconds that a body gives, or this format's default. Empty if the lease never expires. */
    OptionalLong ttlSeconds(LenientJsonObject body) {
        OptionalLong given = body.findNumber(
                TTL, InstanceValidator.MIN_TTL_MILLIS / 1_000, InstanceValidator.MAX_TTL_MILLIS / 1_000);
        return given.isPresent() ? given : ttlSeconds;
    }
}
