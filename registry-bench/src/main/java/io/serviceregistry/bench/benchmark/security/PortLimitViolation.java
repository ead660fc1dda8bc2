package io.serviceregistry.bench.benchmark.security;

import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** The ways in which a test client exceeds a port's limits: the bytes sent on one connection, and the connections opened per second. */
enum PortLimitViolation {
    /** Opens twice as many connections as the limit allows, since each accepted connection stays open for a second. */
    MANY_CONNECTIONS(100, () -> http("GET /v1/namespaces", "\r\n")),
    /** Exceeds the limit of 1,000 concurrent HTTP/2 streams per connection. */
    MANY_STREAMS(2, () -> RawHttp2Frames.calls(1_100, false)),
    /** Exceeds the limit of 50,000 HTTP/2 stream resets per connection in ten seconds. */
    MANY_RESETS(0.4, () -> RawHttp2Frames.calls(55_000, true)),
    LARGE_HEADERS(50, () -> http("GET /v1/namespaces", "padding: " + "x".repeat(64 << 10) + "\r\n\r\n")),
    LARGE_BODIES(10, () -> json(" ".repeat(2 << 20) + "{}")),
    DEEP_JSON(50, () -> json("{\"instance\":".repeat(2_000) + "{}" + "}".repeat(2_000))),
    /** Never completes the request headers. A node waits 20 s for them, so these connections outlast their run. */
    SLOW_HEADERS(50, () -> http("GET /v1/namespaces", "padding: x"));

    /** Node settings for the limit benchmark. All other limits have their default values. */
    static final String SETTINGS = "limits: {max-connections-per-address: 50}\n";

    final double perSecond;

    @SuppressWarnings("ImmutableEnumChecker") // The suppliers are stateless.
    final Supplier<byte[]> bytes;

    PortLimitViolation(double perSecond, Supplier<byte[]> bytes) {
        this.perSecond = perSecond;
        this.bytes = bytes;
    }

    /** Returns true if the bytes are sent to the gRPC port, and false if they are sent to the HTTP port as HTTP/1.1. */
    boolean isGrpc() {
        return this == MANY_STREAMS || this == MANY_RESETS;
    }

    private static byte[] json(String body) {
        return http(
                "POST /v1/namespaces/default/services/excess/instances",
                "content-type: application/json\r\ncontent-length: " + body.length() + "\r\n\r\n" + body);
    }

    private static byte[] http(String request, String rest) {
        return (request + " HTTP/1.1\r\nhost: 127.0.0.1\r\n" + rest).getBytes(StandardCharsets.US_ASCII);
    }
}
