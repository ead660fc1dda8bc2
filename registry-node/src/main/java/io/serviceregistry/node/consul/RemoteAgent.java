package io.serviceregistry.node.consul;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;

/**
 * A client for the real Consul that the bridge synchronizes with. Called only by the bridge's thread; may block for a bounded time. Paths
 * are relative to {@code /v1/}. Throws {@link IOException} if Consul is unreachable, and {@link Refusal} if it returns an error.
 */
interface RemoteAgent {
    /** The body of a Consul response and its {@code X-Consul-Index} header. */
    record Answer(JsonNode json, String index) {}

    Answer get(String path) throws IOException;

    void put(String path, JsonNode body) throws IOException;
}
