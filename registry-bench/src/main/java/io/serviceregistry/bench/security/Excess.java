package io.serviceregistry.bench.security;

import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** The ways past the limits of a port: what is sent over one connection, and how many such connections begin in a second. */
enum Excess {
    /** Those that are served stay for a second, so twice as many come as there is room for. */
    MANY_CONNECTIONS(100, () -> http("GET /v1/namespaces", "\r\n")),
    /** A connection may have 1,000. */
    MANY_STREAMS(2, () -> Http2.calls(1_100, false)),
    /** A connection may have 50,000 in ten seconds. */
    MANY_RESETS(0.4, () -> Http2.calls(55_000, true)),
    LARGE_HEADERS(50, () -> http("GET /v1/namespaces", "padding: " + "x".repeat(64 << 10) + "\r\n\r\n")),
    LARGE_BODIES(10, () -> json(" ".repeat(2 << 20) + "{}")),
    DEEP_JSON(50, () -> json("{\"instance\":".repeat(2_000) + "{}" + "}".repeat(2_000))),
    /** They never end, and a node waits for 20 s: so these connections outlast their run. */
    SLOW_HEADERS(50, () -> http("GET /v1/namespaces", "padding: x"));

    /** The other limits are the defaults. */
    static final String SETTINGS = "limits: {max-connections-per-address: 50}\n";

    final double perSecond;

    @SuppressWarnings("ImmutableEnumChecker") // a function of nothing
    final Supplier<byte[]> bytes;

    Excess(double perSecond, Supplier<byte[]> bytes) {
        this.perSecond = perSecond;
        this.bytes = bytes;
    }

    /** Otherwise it goes to the HTTP port, by HTTP/1.1. */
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
